using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Recognizes a transient list or queue of pending items, such as domain events, and tells it from an index or a scratch buffer.</summary>
internal sealed class TransientBuffers(MemberUses uses)
{
    public static bool IsAddedTo(IOperation use) => use.Parent is IInvocationOperation call && Mutators.Stores(call.TargetMethod);

    public static bool IsTakenFrom(IOperation use) => use.Parent is IInvocationOperation call && Mutators.TakesOut(call.TargetMethod);

    public static bool IsRead(IOperation use) => use.Assignment() is null && !IsAddedTo(use) && use.Parent.Symbol()?.Name != "Clear";

    /// <summary>Whether these uses of one member read its items and then leave it empty.</summary>
    public bool Consume(IEnumerable<IOperation> all) => all.Any(IsRead) && all.Any(use => IsEmptied(use) && !IsKeptUpToDate(use));

    private static bool IsEmptied(IOperation use) => use.Type?.Name is "List" or "Queue" or "IList" or "ICollection"
        && (use.Parent.Symbol()?.Name is "Clear" or "Dequeue" or "TryDequeue"
            || (use.Assignment() as ISimpleAssignmentOperation)?.Value.Unconverted() is ICollectionExpressionOperation { Elements.IsEmpty: true }
                or IObjectCreationOperation { Arguments.IsEmpty: true, Initializer: null });

    /// <summary>An index is refilled after it is emptied, or is emptied together with the state that it mirrors.</summary>
    private bool IsKeptUpToDate(IOperation emptied) => emptied.Root().Descendants().Any(step =>
        (step is IMemberReferenceOperation other && !other.Member.IsTransient() && step.Parent.Symbol()?.Name == emptied.Parent.Symbol()?.Name
            && IsTakenFrom(step))
        || (step.Syntax.SpanStart > emptied.Syntax.SpanStart && Fills(step, emptied.Symbol()!.OriginalDefinition)));

    private bool Fills(IOperation step, ISymbol member) => step is IInvocationOperation call
        ? !call.TargetMethod.IsOfFramework() && uses.In(call.TargetMethod)?[member].Any(IsAddedTo) != false
        : member.IsSame(step.Symbol()?.OriginalDefinition) && IsAddedTo(step);
}
