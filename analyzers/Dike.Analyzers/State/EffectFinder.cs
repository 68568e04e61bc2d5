using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Notes the writes of one body, and its reads of <c>this</c>.</summary>
internal sealed class EffectFinder(BodyCollector body)
{
    public void Add(IOperation operation)
    {
        switch (operation.Kind)
        {
            case OperationKind.Invocation when operation is IInvocationOperation call && call.TargetMethod.IsOfFramework():
                AddCall(call);
                break;
            case OperationKind.MethodReference when operation is IMethodReferenceOperation group && (Mutators.Stores(group.Method) || Mutators.TakesOut(group.Method)):
                AddWrite(body.Aliases.Changed(group.Instance), group, group);
                break;
            case OperationKind.InstanceReference when operation.IsThis():
                AddRead(operation.Parent.Receiver() == operation && !operation.Parent.Symbol().IsOfExtensionBlock() ? operation.Parent! : operation);
                break;
            case OperationKind.FieldReference or OperationKind.PropertyReference or OperationKind.EventReference or OperationKind.ArrayElementReference or OperationKind.Invocation:
            case OperationKind.ImplicitIndexerReference or OperationKind.InlineArrayAccess or OperationKind.ParameterReference or OperationKind.LocalReference:
                AddAssignment(operation);
                break;
            case OperationKind.SimpleAssignment or OperationKind.CoalesceAssignment when operation is IAssignmentOperation { Target: IMemberReferenceOperation or IArrayElementReferenceOperation } assignment:
                AddSharing(assignment.Value, body.Aliases.Of(assignment.Value), () => IsState(body.Aliases.Owners(assignment.Target))
                    || (assignment.Value.Symbol() is { IsStatic: true } and not IMethodSymbol && IsMemberOfState(assignment.Target.Symbol())));
                break;
            case OperationKind.FieldInitializer or OperationKind.PropertyInitializer when operation is ISymbolInitializerOperation initializer:
                AddSharing(initializer.Value, body.Aliases.Of(initializer.Value), () => IsMemberOfState(body.Member));
                break;
        }
    }

    private void AddCall(IInvocationOperation call)
    {
        foreach (IOperation changed in Mutators.ChangedBy(call))
        {
            AddWrite(body.Aliases.Changed(changed), call, call);
        }

        if (!call.Arguments.IsEmpty && Mutators.Stores(call.TargetMethod))
        {
            AddSharing(call.Arguments.Last().Value, body.Aliases.Variables.PutInBy(call), () => IsState(body.Aliases.Of(call.Subject())));
        }

        // What only makes another reference or a span of it changes nothing.
        foreach (IArgumentOperation argument in call.TargetMethod.ReturnsByRef || Mutability.IsWindow(call.Type) ? [] : call.Arguments)
        {
            if (argument.Parameter?.RefKind == RefKind.Ref)
            {
                AddWrite(body.Aliases.Owners(argument.Value), call, call);
            }
        }

        AddAssignment(call);
    }

    private void AddAssignment(IOperation place)
    {
        ISymbol? member = place.Symbol();
        if (member is { Name: "Random" or "NewGuid" or "Forget" or "After" or "Complete" or "Reject" or "Send" or "Start" or "Cancel" or "Publish" }
                or { Name: "Ask" or "At" or "Every" or "CancelEffect" or "CancelAllEffects" or "Erase" }
            && member.ContainingType.Is(KnownNames.CommandContext)
            || (place.Receiver() is ILocalReferenceOperation { Type: var drawn } && drawn.Is(KnownNames.DeterministicRandom)))
        {
            body.Summary.Effects.Add(new Effect(EffectKind.ContextUse, Alias.This, new Step(member, place.Syntax), place));
        }

        // An accessor of the project is followed, and does what it does.
        if (place.Assignment() is { } assignment and not ISimpleAssignmentOperation { IsRef: true }
            && (member is not (IPropertySymbol { ReturnsByRef: false } or IEventSymbol) || member.IsAbstract || !body.Engine.Reads(member) || member.IsStored()))
        {
            AddWrite(body.Aliases.Owners(place), place, assignment);
        }
    }

    /// <summary>A static object that becomes state is changed with it, for all keys of a process, until a restore makes a copy. Arrays are mostly tables, or empty.</summary>
    private void AddSharing(IOperation value, IEnumerable<Alias> stored, Func<bool> isKeptInState)
    {
        const string Advice = "give the state a copy, or all keys of a process change one object";
        if (stored.FirstOrDefault(alias => alias is { Root.IsStatic: true, IsView: false } && Mutability.CanChangeBesideArrays(alias.Hops.LastOrDefault()?.Type ?? TypeOf(alias.Root))) is { Root: { } shared }
            && isKeptInState() && !IsAskedFor(shared, value) && !body.Summary.Findings.Exists(said => said.Advice == Advice && said.Steps[0].Member.IsSame(shared)))
        {
            body.Add(Fault.Static, Verdict.Warning, Advice, new Step(shared, value.Syntax));
        }

        static ITypeSymbol? TypeOf(ISymbol member) => (member as IFieldSymbol)?.Type ?? (member as IPropertySymbol)?.Type;
    }

    /// <summary>A local that is compared with it holds it as a sign that nothing was found.</summary>
    private bool IsAskedFor(ISymbol shared, IOperation value) =>
        value is ILocalReferenceOperation && body.Engine.Bodies.UsesOf(shared, value).Any(use => use.User() is IBinaryOperation or IInvocationOperation { TargetMethod.Name: nameof(ReferenceEquals) });

    private bool IsMemberOfState(ISymbol? member) => member is { IsStatic: false } and (IFieldSymbol or IPropertySymbol) && !member.IsTransient() && body.Engine.States.Contains(member.ContainingType);

    private bool IsState(IEnumerable<Alias> objects) => !body.Member.IsStatic && body.Engine.States.Contains(body.Member.ContainingType)
        && objects.Any(alias => alias is { Root: null, IsItself: true } && !alias.Hops.Any(hop => hop.Member?.IsTransient() == true));

    private void AddWrite(IEnumerable<Alias> objects, IOperation named, IOperation change)
    {
        foreach (Alias changed in objects.Where(alias => alias.IsItself))
        {
            body.Summary.Effects.Add(new Effect(EffectKind.Write, changed, new Step(named.Name(), change.Syntax), change));
        }
    }

    private void AddRead(IOperation use)
    {
        if (use.Symbol()?.IsStored() != false && !use.IsOverwritten())
        {
            body.Summary.Effects.Add(new Effect(EffectKind.Read, Alias.This, new Step(use.Symbol(), use.Syntax, use.IsThis() ? "this" : null), use));
        }
    }
}
