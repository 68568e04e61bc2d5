using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Tells a capacity that can reach the state or a result from one that only tunes memory, or that every replica has.</summary>
internal static class Capacities
{
    public static bool Matters(IOperation use, BodyCollector body) =>
        !IsTuning(use.Ancestors().FirstOrDefault(outer => outer is IExpressionStatementOperation or IConditionalOperation { Type: null }))
        && (use.Receiver() is not ILocalReferenceOperation local || body.Aliases.Of(local).Any(alias => alias.IsItself))
        && !IsSizedByMachine(use.Receiver().Symbol(), body.Engine);

    private static bool IsTuning(IOperation? step) => step switch
    {
        IConditionalOperation { WhenFalse: null } test => IsTuning(test.WhenTrue),
        IBlockOperation or IExpressionStatementOperation => step.ChildOperations.All(IsTuning),
        _ => ((step as IAssignmentOperation)?.Target ?? step).Symbol() is { Name: "Capacity" or "EnsureCapacity" or "TrimExcess" } member
            && member.IsOfFramework(),
    };

    /// <summary>A restore refills the collection that the machine's initializer made, so a fixed size survives.</summary>
    private static bool IsSizedByMachine(ISymbol? member, DeterminismEngine engine) =>
        member?.IsFixed() == true && engine.Types.IsPartOfMachine(member.ContainingType)
        && engine.BodyOf(member).OfType<ISymbolInitializerOperation>().Any(first => first.Value.Unconverted().Given("Int32") is not null);
}
