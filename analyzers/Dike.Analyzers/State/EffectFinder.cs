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
                AddSharing(operation);
                break;
        }
    }

    private void AddCall(IInvocationOperation call)
    {
        foreach (IOperation changed in Mutators.ChangedBy(call))
        {
            AddWrite(body.Aliases.Changed(changed), call, call);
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
        if (member is { Name: "Random" or "NewGuid" or "Forget" or "After" or "Complete" or "Reject" } && member.ContainingType.Is(KnownNames.CommandContext)
            || (place.Receiver() is ILocalReferenceOperation { Type: var drawn } && drawn.Is("Dike.DeterministicRandom")))
        {
            body.Summary.Effects.Add(new Effect(EffectKind.ContextUse, Alias.This, new Step(member, place.Syntax), place));
        }

        // An accessor of the project is followed, and does what it does.
        if (place.Assignment() is { } assignment and not ISimpleAssignmentOperation { IsRef: true }
            && (member is not (IPropertySymbol { ReturnsByRef: false } or IEventSymbol) || member.IsAbstract || !member.IsOf(body.Engine.Compilation) || member.IsStored()))
        {
            AddWrite(body.Aliases.Owners(place), place, assignment);
        }
    }

    /// <summary>A static object that becomes state is changed with it, for all keys of a process, until a restore makes a copy. Arrays are mostly tables, or empty.</summary>
    private void AddSharing(IOperation value)
    {
        if (value is IMemberReferenceOperation { Member: { IsStatic: true } shared, Type: INamedTypeSymbol { IsReferenceType: true } type }
            && (value.Parent is ISymbolInitializerOperation ? body.Member : (value.Parent as IAssignmentOperation)?.Target.Symbol()) is { IsStatic: false } keeper and (IFieldSymbol or IPropertySymbol)
            && body.Aliases.Of(value).Length > 0 && !keeper.IsTransient() && body.Engine.States.Contains(keeper.ContainingType)
            && (type.IsOfFramework() ? Mutability.IsChangedInPlace(type) : type.GetMembers().Any(member => member is IFieldSymbol { IsStatic: false } && !member.IsFixed())))
        {
            body.Add(Fault.Static, Verdict.Warning, "give the state a copy, or all keys of a process change one object", new Step(shared, value.Syntax));
        }
    }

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
