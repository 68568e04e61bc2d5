using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Finds hash order in a member that is declared as a set or dictionary interface. A node rebuilds such a member after each command,
/// so only what the same command or a constructor has put there can differ between replicas.
/// </summary>
internal static class HiddenHashes
{
    private const int MostSteps = 8;

    /// <summary>The row of the collection whose order the member may have when it is read here; null if there is none.</summary>
    public static CatalogueRow? Behind(IOperation read, DeterminismEngine engine)
    {
        if (read is not IMemberReferenceOperation { Member: { IsStatic: false, OriginalDefinition: var member } } || !engine.Reads(member))
        {
            return null;
        }

        IEnumerable<IOperation> assigned =
            from body in member.ContainingType.GetMembers().Where(code => MayRunBefore(code, read, engine)).SelectMany(code => engine.BodyOf(code))
                .Append(read.Root())
            from use in engine.Bodies.UsesOf(member, body)
            let assignment = use.Assignment() as IAssignmentOperation
            where assignment is not null && (body.Syntax != read.Root().Syntax || ComesFirst(assignment, read))
            select assignment.Value;
        return engine.BodyOf(member).OfType<ISymbolInitializerOperation>().Select(initializer => initializer.Value).Concat(assigned)
            .Select(value => SourceOf(value, engine, MostSteps)).FirstOrDefault(row => row is not null);
    }

    private static bool MayRunBefore(ISymbol code, IOperation read, DeterminismEngine engine) => code is IMethodSymbol
        && !(engine.Types.IsHandler(code)
            && read.SemanticModel?.GetDeclaredSymbol(read.Root().Syntax) is { } reader && engine.Types.IsHandler(reader));

    private static bool ComesFirst(IOperation assignment, IOperation read) =>
        assignment.Syntax.Span.End <= read.Syntax.SpanStart || read.Ancestors().Any(outer => outer is ILoopOperation && outer.Contains(assignment));

    /// <summary>A new <c>HashSet</c> or <c>Dictionary</c> has the order of what it was filled from.</summary>
    private static CatalogueRow? SourceOf(IOperation value, DeterminismEngine engine, int steps)
    {
        value = value.Unconverted();
        if (engine.Catalogue.OfType(value.Type) is { } row && SequenceTypes.OrderOf(value.Type!, row.Condition) is { } order
            && (order == Condition.ByProcess
                || (value is IMemberReferenceOperation { Member: var held } && engine.States.Contains(held.ContainingType))))
        {
            return row;
        }

        IEnumerable<IOperation> sources = value switch
        {
            _ when steps == 0 || SequenceTypes.IsSorted(value.Type) => [],
            IConditionalOperation or ICoalesceOperation or ICollectionExpressionOperation or ISpreadOperation => value.ChildOperations,
            _ when value is IObjectCreationOperation || OrderTrail.StillUnordered.Contains(value.Symbol()?.Name ?? "") =>
                value.Arguments().Select(argument => argument.Value),
            IPropertyReferenceOperation { Property.Name: "Keys" or "Values", Instance: { } table } => [table],
            _ => Views.Origins(value, engine),
        };
        return sources.Select(source => SourceOf(source, engine, steps - 1)).FirstOrDefault(found => found is not null);
    }
}
