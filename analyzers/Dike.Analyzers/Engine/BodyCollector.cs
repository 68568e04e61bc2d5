using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Faults;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Engine;

/// <summary>Collects what one body uses while it is walked: a member with a row becomes a finding, one that is not the framework's an edge.</summary>
internal sealed class BodyCollector(DeterminismEngine engine, ISymbol member)
{
    public DeterminismEngine Engine { get; } = engine;

    public ISymbol Member { get; } = member;

    public MemberSummary Summary { get; } = new();

    public AliasFinder Aliases { get; } = new(engine, member);

    public void Add(Fault fault, Verdict verdict, string advice, Step step) => Summary.Findings.Add(new Finding(fault, verdict, advice, [step]));

    public void Add(CatalogueRow row, Step step) => Summary.Findings.Add(new Finding(row, step));

    /// <summary>A call of <paramref name="method"/>, or a delegate made of it.</summary>
    /// <param name="method">Null for an operator of the language.</param>
    /// <param name="call">The operation.</param>
    /// <param name="constraint">The type parameter on which a static member is called.</param>
    public void AddCall(IMethodSymbol? method, IOperation call, ITypeSymbol? constraint = null)
    {
        if (method?.ContainingType is null)
        {
            return;
        }

        TextWriters.AddCall(method, call, this);
        Formatting.AddObjects(method, call, this);
        if (!LoggerCalls.TryJudge(method, call, this) && !RequestCalls.TryJudge(method, call, this) && !HandlerCalls.TryJudge(method, call, this)
            && !FrameworkCalls.TryJudge(method, call, this) && !OwnClocks.AreAsked(method, call, Engine.Implementations))
        {
            AddStep(method, call, constraint, isJudged: Judge(method, call));
        }
    }

    /// <summary>A use of a field, property or event.</summary>
    public void AddReference(IMemberReferenceOperation reference)
    {
        ISymbol used = reference.Member;
        bool isJudged = Judge(used, reference) || (used.IsStatic && LanguageFaults.TryJudgeStatic(reference, this));
        TextWriters.AddReference(reference, this);
        if (Engine.Reads(used) || reference.Instance.IsThis())
        {
            Summary.MemberUses.Add(reference);
        }

        if (used is IPropertySymbol { IsIndexer: true })
        {
            FrameworkCalls.AddIndexer(used, reference, this);
        }

        if (used is IPropertySymbol property && (!Engine.Reads(property) || property.CanBeOverridden() || !property.IsStored() || reference.Assignment() is not null))
        {
            AddStep(reference.IsOverwritten() && !property.ReturnsByRef ? null : property.GetMethod, reference, reference.ConstrainedToType, isJudged);
            AddStep(reference.Assignment() is null ? null : property.SetMethod, reference, reference.ConstrainedToType, isJudged);
        }
        else if (used is IEventSymbol source && reference.Assignment() is IEventAssignmentOperation assignment)
        {
            AddStep(assignment.Adds ? source.AddMethod : source.RemoveMethod, reference, reference.ConstrainedToType, isJudged);
        }

        // A constant can only hide the name of a comparison or an option.
        if (used is { IsStatic: true } and not IFieldSymbol { IsConst: true, Type.Name: not ("StringComparison" or "RegexOptions") } && !isJudged && used.IsStored())
        {
            AddEdge(new CallEdge((used as IFieldSymbol)?.AssociatedSymbol ?? used, reference.Syntax));
        }
    }

    /// <summary>A call that the source text only implies, as foreach implies GetEnumerator.</summary>
    /// <param name="method">Null if there is none.</param>
    /// <param name="site">Where.</param>
    /// <param name="receiver">The type of the object, where more is known than the method says.</param>
    /// <param name="value">What that object is or holds.</param>
    public void AddImplied(IMethodSymbol? method, SyntaxNode site, ITypeSymbol? receiver = null, IEnumerable<Alias>? value = null)
    {
        // The framework's own enumerators and the like are nearly all of them, and come to nothing.
        if (method is not null && (method.MethodKind == MethodKind.Constructor || !method.IsOfFramework() || receiver?.IsOfFramework() == false))
        {
            Summary.TypeUses.Add(new TypeUse(Behaviour.Call, receiver ?? method.ContainingType, new Step(method, site)) { Value = [.. value ?? []] });
            UnseenCallers.AddOverrides(method, receiver, site, this);
        }
    }

    /// <summary>A member of the framework is stepped into only where a type of somebody else may stand behind it.</summary>
    public void AddEdge(CallEdge edge)
    {
        if (!edge.Target.IsOfFramework() || (edge.Dispatch != Dispatch.Direct && edge.Receiver?.IsOfFramework() == false))
        {
            Summary.Edges.Add(edge.Call is null ? edge : edge with { Passed = Aliases.Calls.PassedBy(edge.Call) });
        }
    }

    public CallEdge EdgeOf(IMethodSymbol method, IOperation call, ITypeSymbol? constraint = null)
    {
        IOperation? receiver = call.Receiver();
        bool isVirtual = method.CanBeOverridden() && receiver?.Syntax is not BaseExpressionSyntax;
        IOperation? made = isVirtual && receiver is not null ? Aliases.Variables.OnlyValueOf(receiver) as IObjectCreationOperation : null;
        return new CallEdge(method, call.Syntax)
        {
            Call = call,
            Receiver = constraint ?? made?.Type ?? (receiver is IConversionOperation { Conversion.IsImplicit: true } ? receiver.Unconverted() : receiver)?.Type,
            Dispatch = made is not null ? Dispatch.Exact : isVirtual ? Dispatch.Virtual : Dispatch.Direct,
        };
    }

    private void AddStep(IMethodSymbol? method, IOperation call, ITypeSymbol? constraint, bool isJudged)
    {
        if (method is null or { MethodKind: MethodKind.DelegateInvoke })
        {
            return;
        }

        if (method.CanBeOverridden() || !method.IsOfFramework())
        {
            AddEdge(EdgeOf(method, call, constraint) with { IsJudged = isJudged });
        }

        UnseenCallers.AddOverrides(method, call.Receiver() is { Syntax: not BaseExpressionSyntax } receiver ? receiver.Type : null, call.Syntax, this);
        UnseenCallers.AddConstraints(method, call.Syntax, this);
    }

    /// <returns>Whether anything is said of the member.</returns>
    public bool Judge(ISymbol used, IOperation use)
    {
        if (RowOf(used, use) is not { } row)
        {
            return false;
        }

        // TimeProvider.System.GetUtcNow() is one fault, not two: the outermost member of a chain stands for it.
        IOperation? next = use.User();
        bool isContinued = row.Fault != Fault.Culture && (next.Symbol() is IMethodSymbol { IsExtensionMethod: true } ? next!.Subject() : next.Receiver())?.Unconverted() == use
            && RowOf(next.Symbol()!, next!) is { Condition: Condition.Always } outer && outer.Fault == row.Fault && outer.Verdict <= row.Verdict;
        if (row.Verdict != Verdict.Allowed && !isContinued)
        {
            RowConditions.Add(row, used, use, this);
        }

        return true;
    }

    private CatalogueRow? RowOf(ISymbol used, IOperation use) => Engine.Catalogue.Find(used, use.Receiver()?.Unconverted().Type);
}
