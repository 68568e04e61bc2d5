using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Faults;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.Order;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Engine;

/// <summary>Everything that is wrong with one handler, constructor or initializer: what it reaches, and what that does to the state.</summary>
internal sealed class RootCheck
{
    private readonly DeterminismEngine _engine;
    private readonly ISymbol _root;
    private readonly INamedTypeSymbol _machine;
    private readonly CheckOptions _options;
    private readonly bool _isQuery;
    private readonly EffectSearch _search;

    // A query that no procedure with a log entry calls, or a read-only procedure. One node runs it, and no state depends on its result.
    private readonly bool _runsOnOneNode;

    // What a converter is given, which may be or hold a part of the state.
    private readonly IParameterSymbol? _converted;

    /// <param name="engine">The engine.</param>
    /// <param name="root">Of a generic base class as it is declared, or with the type arguments of one machine; of a base class in another project only the latter.</param>
    /// <param name="options">The limits.</param>
    /// <param name="heir">That machine.</param>
    public RootCheck(DeterminismEngine engine, ISymbol root, CheckOptions options, INamedTypeSymbol? heir = null)
    {
        _machine = heir ?? root.ContainingType;
        (_engine, _root, _options, _isQuery) = (engine, root.Definition(), options, engine.Types.IsQuery(root));
        _runsOnOneNode = _isQuery ? !ReplicatedQueries.Contain(root, engine.Compilation) : ProcedureShapes.IsReadOnly(root);
        _search = new EffectSearch(engine, options);
        _converted = root is IMethodSymbol { IsStatic: true, Parameters.IsEmpty: false } method && engine.Types.ConvertingMethods.Contains(root, SymbolEqualityComparer.Default) ? method.Parameters[0] : null;
        Reached = new Exploration(
            engine, heir is null ? Callee.Of(root) : Callee.Closed(root) with { Self = heir },
            options, link => !link.IsJudged && !options.Assumes(link.Target.Member) && !IsJudgedElsewhere(link.Target.Member) && !IsOfAnotherMachine(link) && MadeTypes.Allow(link, Maker, engine));
    }

    public Exploration Reached { get; }

    public Compilation Project => _engine.Compilation;

    private INamedTypeSymbol Maker => _root.IsOf(_engine.Compilation) ? _root.ContainingType : _machine;

    /// <summary>The limit at which something was left unchecked; known once the findings have been gone through.</summary>
    public (string Option, int Limit)? Cut => Reached.Cut ?? _search.Cut;

    /// <param name="isUndoCostly">Asked only of a command that rejects after a change.</param>
    public IEnumerable<Finding> Findings(Lazy<bool> isUndoCostly) => AllFindings(isUndoCostly).Where(finding => !IsReportedAtHome(finding));

    private IEnumerable<Finding> AllFindings(Lazy<bool> isUndoCostly)
    {
        ReachedEffect[] effects = _root is IMethodSymbol { MethodKind: not MethodKind.Constructor } ? [.. _search.Of(Reached.Visits[0].Visit, _converted)] : [];
        var writes = new LostWrites(_engine, Reached);
        Finding[] lost =
            [.. _engine.Types.IsCommand(_root) ? writes.InCommand(_search) : ProcedureShapes.IsProcedure(_root) ? writes.InProcedure() : []];
        IEnumerable<Finding> late = _engine.Types.IsCommand(_root) && lost.Length == 0
            ? LateRejections.Find(Reached.Visits[0].Node, effects).Where(_ => isUndoCostly.Value)
            : OnePerPlace(lost);

        return Reached.Findings.Concat(new StaticChanges(_engine, _options, _search).In(Reached)).Concat(Recursion.Find(Reached, _engine.States))
            .Concat(OnePerPlace(effects.Select(Judge).OfType<Finding>())).Concat(late).Where(finding => _options.Wants(finding) && Concerns(finding) && Holds(finding.Premise))
            .Select(finding => _converted is null ? finding : finding.InHostCulture("a converter also runs in callers"))
            .Where(finding => finding.Verdict != Verdict.HostCulture)
            .Select(finding => _runsOnOneNode ? OnOneNode(finding) : finding)
            .Select(finding => _isQuery ? InQuery(finding) : finding)
            .Select(finding => WorkflowShape.IsWorkflow(_root) ? WorkflowAdvice.For(finding) : finding);
    }

    private static Finding OnOneNode(Finding finding) => finding.Fault switch
    {
        Fault.Order => finding with
        {
            Advice = "pages that two replicas cut miss some items and repeat others; OrderBy on the key first",
        },
        Fault.Culture => finding.AtMost(Verdict.Info),
        _ => finding,
    };

    private Finding InQuery(Finding finding) => finding.Fault switch
    {
        Fault.Order or Fault.Culture when !_runsOnOneNode =>
            finding with { Advice = $"a procedure can call this query, so every replica runs it; {finding.Advice}" },
        Fault.Clock when finding.Advice == "use context.Time" => finding with { Advice = "take a 'QueryContext context' and use context.Time" },
        _ => finding,
    };

    /// <summary>Whoever queries gets the items in some order, and nothing keeps it but the next page. A handler that is async has its one diagnostic for that. A machine's own import can restore references and classes.</summary>
    private bool Concerns(Finding finding) => finding.Fault switch
    {
        Fault.Order => (!_runsOnOneNode || IsPaged(finding)) && !(finding.IsInResult && SequenceTypes.IsHashed(_root.TypeOfValue())),
        Fault.Thread when WorkflowShape.IsWorkflow(_root) => !WorkflowAdvice.IsForeignAwait(finding),
        Fault.Thread => _root is not IMethodSymbol { IsAsync: true } || !_engine.Types.IsHandler(_root),
        Fault.SameObject => !SnapshotShape.MethodsOf(_root.ContainingType).Any(),
        Fault.DerivedCollection => !_isQuery && !SnapshotShape.MethodsOf(_machine).Any(),
        Fault.CommandCall or Fault.DiscardedReply => _engine.Types.IsHandler(_root),
        _ => true,
    };

    /// <summary>What a machine inherits from another project has had its diagnostics there, where they may have been suppressed. Which those are shows a check that knows only what that project does.</summary>
    private bool IsReportedAtHome(Finding finding) => _engine.Projects.All.Count > 1 && (
        from inherited in finding.Steps.Select(step => step.Member).OfType<ISymbol>().Prepend(_root).Reverse().TakeWhile(member => !member.IsOf(Project))
        where inherited is { IsStatic: false, ContainingType: { IsAbstract: true } level } && _engine.Reads(inherited) && _engine.Types.IsPartOfMachine(level) && _engine.Types.IsRoot(inherited)
        from known in new RootCheck(_engine.AtHomeOf(inherited), inherited, _options).AllFindings(new(() => false))
        select known).Any(known => known.Fault == finding.Fault && known.Steps.LastOrDefault()?.Site == finding.Steps.LastOrDefault()?.Site);

    private static bool IsPaged(Finding order) => order.Steps.Any(step => IsSkippedIn(step.Site));

    /// <summary>Whether a chain of calls goes on from it to a <c>Skip</c> of a number that varies.</summary>
    private static bool IsSkippedIn(SyntaxNode? items) => items?.Parent is MemberAccessExpressionSyntax access && access.Expression == items && (access.Parent is InvocationExpressionSyntax call
        ? (access.Name.Identifier.ValueText == nameof(Enumerable.Skip) && call.ArgumentList.Arguments.FirstOrDefault()?.Expression is not LiteralExpressionSyntax) || IsSkippedIn(call)
        : IsSkippedIn(access));

    private bool Holds(Premise? premise) => premise is null || (premise.Role is null ? _engine.States.Holds(premise.Class) : MadeTypes.Allow(premise, Maker, _engine));

    /// <summary>All that stands around an effect, and around each call on the way to it.</summary>
    private static IEnumerable<IOperation> Around(ReachedEffect reached)
    {
        List<IOperation?> steps = [reached.Effect.Operation];
        for (Visit? visit = reached.Visit; visit is not null; visit = visit.From)
        {
            steps.Add(visit.Link?.Edge.Call);
        }

        return steps.OfType<IOperation>().SelectMany(step => step.Ancestors());
    }

    /// <summary>Whether it is done by a delegate that is only stored: a restore has to hook those up again.</summary>
    private static bool IsPutOff(ReachedEffect reached) =>
        Around(reached).Any(outer => outer is IDelegateCreationOperation && outer.User() is IEventAssignmentOperation or IAssignmentOperation { Target: IMemberReferenceOperation });

    /// <summary>Whether it is done by a call that only a debug build makes, or by its arguments.</summary>
    private static bool IsOnlyInDebug(ReachedEffect reached) => Around(reached).Any(outer =>
        outer.Kind == OperationKind.ExpressionStatement && outer is IExpressionStatementOperation { Operation: IInvocationOperation { TargetMethod: { IsConditional: true } method } }
        && method.GetAttributes().Where(mark => mark.AttributeClass.Is("System.Diagnostics.ConditionalAttribute")).All(mark => mark.ConstructorArguments.FirstOrDefault().Value is "DEBUG"));

    private static bool SubscribesAgain(Effect effect) => effect.Operation is IEventAssignmentOperation { Adds: true, EventReference: IEventReferenceOperation subscribed } && HiddenFields.IsTransient(subscribed.Event);

    /// <summary>To change a list is also to read the field that holds it: only the worst is said.</summary>
    private static List<Finding> OnePerPlace(IEnumerable<Finding> findings)
    {
        var kept = new List<Finding>();
        IEnumerable<Finding> worstFirst = findings.OrderBy(one => one.Verdict)
            .ThenBy(one => one.Fault != Fault.ReplyWrite).ThenBy(one => one.Steps.Length);
        foreach (Finding finding in worstFirst)
        {
            if (!kept.Any(other => other.Site is null || finding.Site is null ? other.Site == finding.Site : other.Site.Span.OverlapsWith(finding.Site.Span)))
            {
                kept.Add(finding);
            }
        }

        return kept;
    }

    private Finding? Judge(ReachedEffect reached) => (reached.Effect.Kind, reached.Visit.IsInReply) switch
    {
        (EffectKind.Write, _) when reached.IsTransient => null,
        _ when reached.Visit.From is null && !_engine.Reads(_root) && _root.Name != KnownNames.OnRestored => null,
        (EffectKind.Write, true) => reached.As(Fault.ReplyWrite, Verdict.Error, "change it in the handler, or send a command from the delegate"),
        (EffectKind.Write, false) when _converted is not null =>
            reached.As(Fault.SnapshotWrite, Verdict.Error, "what a converter is given may be a part of the state, so work on a copy"),
        (EffectKind.Write, false) when _isQuery => reached.As(Fault.QueryWrite, Verdict.Error, "make it a command, or work on a copy"),
        (EffectKind.Write, false) when _engine.Types.MustKeepState(_root, Maker) && !IsPutOff(reached) && !SubscribesAgain(reached.Effect) =>
            reached.As(Fault.SnapshotWrite, Verdict.Error, "change it in a command, or mark it [Transient] if it follows from the rest"),
        (EffectKind.Write or EffectKind.ContextUse, false) when IsOnlyInDebug(reached) =>
            reached.As(
                Fault.Environment, Verdict.Error, "only a debug build makes this change; make it in a statement of its own, and assert its result"),
        (EffectKind.ContextUse, true) => reached.As(Fault.ReplyWrite, Verdict.Error, "the context is frozen by then and throws; do it in the handler"),
        (EffectKind.Read, true) when Mutability.SeesChanges(reached.Effect.Operation) || CanChangeHere(reached.Effect.Operation!.Type) =>
            reached.As(Fault.ReplyRead, Verdict.Error, "capture the value, or a copy, in a local before the reply is made"),
        (EffectKind.Capture, false) when reached.Target.CanChange || CanChangeHere(reached.Target.Hops.Last().Type) =>
            reached.As(Fault.Escape, VerdictOfEscape(reached), "capture a copy, or the values that the delegate needs"),
        _ => null,
    };

    /// <summary>An object that commands only replace is safe to capture, as far as their writes can be seen.</summary>
    private Verdict VerdictOfEscape(ReachedEffect capture)
    {
        ISymbol? holder = capture.Target.Hops.FirstOrDefault()?.Member;
        var search = new EffectSearch(_engine, _options);
        ReachedEffect[] writes =
        [
            .. from command in MachineLevels.MembersOf(_machine).Where(_engine.Types.IsCommand)
               from write in search.Of(new Visit(Callee.Of(command)), null)
               where write.Effect.Kind == EffectKind.Write
               select write,
        ];
        bool isReplaced = writes.Any(write => write.Target.Hops.IsEmpty && write.Effect.Step.Member.IsSame(holder));
        bool isChanged = writes.Any(write => write.Target.Hops.FirstOrDefault()?.Member.IsSame(holder) == true);
        return holder is not null && isReplaced && !isChanged ? Verdict.Warning : Verdict.Error;
    }

    /// <summary>Whether it is a type parameter of a base class, for which this machine gives what can change.</summary>
    private bool CanChangeHere(ITypeSymbol? type) => type is ITypeParameterSymbol && MachineLevels.GenericOf(_machine).Any(level =>
        level.OriginalDefinition.TypeParameters.Zip(level.TypeArguments, (open, given) => open.IsSame(type) && Mutability.CanChange(given)).Contains(true));

    /// <summary>Whatever object of its base class a machine's code asks, that is no machine of another class.</summary>
    private bool IsOfAnotherMachine(Link link) =>
        link is { Rivals.Length: > 1, Edge.Target.ContainingType: { IsAbstract: true, TypeKind: TypeKind.Class } level, Target.Member.ContainingType: var owner } && Implementations.IsBelow(_machine, level)
        && !owner.IsSame(_machine) && _engine.Types.IsMachine(owner) && _engine.Types.IsMachine(_machine);

    /// <summary>Handlers and the initialization of a machine are roots themselves; a second report through a caller would only repeat the first. Queries are held to less than their callers.</summary>
    /// <remarks>A constructor or initializer of another project is no root here, and may run overrides or what it is given.</remarks>
    private bool IsJudgedElsewhere(ISymbol target) =>
        target is { IsStatic: false, ContainingType: { } type }
        && (target is IMethodSymbol { MethodKind: not MethodKind.Constructor } || !type.IsAbstract || target.IsOf(_engine.Compilation))
        && _engine.Types.IsPartOfMachine(type)
        && _engine.Types.IsRoot(target)
        && (_runsOnOneNode || !_engine.Types.IsQuery(target));
}
