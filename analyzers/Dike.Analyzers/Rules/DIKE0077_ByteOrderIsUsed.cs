using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0077_ByteOrderIsUsed
{
    public const string Id = "DIKE0077";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Keys enumerate by their serialized bytes",
        "'{0}' enumerates its keys by their serialized bytes, so 300 can come before 100; declare it as a {1}, which reads the same data",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A StateDictionary or StateSet sorts only strings, numbers, enums, GUIDs and times by value.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine, MemberUses uses, DeterminismEngine engine) =>
        from member in machine.State
        where member.Field.Type.Name is "StateSet" or "StateDictionary" && StateCollectionRules.Is(member.Field.Type)
        let key = member.Field.Type.Parts()[0]
        where IsInByteOrder(key, machine.Types)
        from use in new[] { uses.InCommands(), uses.InQueries() }.SelectMany(all => all?[member.Field.Declared.OriginalDefinition] ?? []).Distinct()
        let shown = OrderShownBy(use, key, engine)
        where shown is not null
        let severity = TakesAnEnd(shown.Steps.Last().Site) ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning
        let sorted = member.Field.Type.Name.Replace("State", "StateSorted")
        select Diagnostic.Create(Descriptor, use.Syntax.GetLocation(), severity, null, null, member.Name, sorted);

    /// <summary>
    /// Code that takes the first or last entries expects an order. For code that searches, pages or handles all, any stable one may do.
    /// </summary>
    private static bool TakesAnEnd(SyntaxNode? site) => site switch
    {
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax call } pick => call.Name.Identifier.ValueText switch
        {
            "First" or "FirstOrDefault" or "Last" or "LastOrDefault" => !pick.ArgumentList.DescendantNodes().OfType<LambdaExpressionSyntax>().Any(),
            "Take" or "TakeLast" or "TakeWhile" or "SkipWhile" or "ElementAt" or "ElementAtOrDefault" => true,
            _ => false,
        },
        _ => site is BreakStatementSyntax,
    };

    /// <summary>No code expects an order of keys that only wrap GUIDs.</summary>
    private static bool IsInByteOrder(ITypeSymbol key, TypeClassifier types) =>
        types.Classify(key) is { Form: not (TypeForm.Scalar or TypeForm.Enum) } or { Scalar: "Version" or "Uri" }
        && types.Reach([key]).Any(part => part is { Form: TypeForm.Scalar, Scalar: not "Guid" });

    private static ShownOrder? OrderShownBy(IOperation use, ITypeSymbol key, DeterminismEngine engine)
    {
        if (IsRanked(use) || use.SemanticModel!.GetEnclosingSymbol(use.Syntax.SpanStart, engine.Cancellation) is not { } method)
        {
            return null;
        }

        // A caller expects a sorted result only if the keys have an order.
        ShownOrder? shown = new OrderTrail(engine, new AliasFinder(engine, method), new OrderedTables()).Follow(use, use.Type);
        return shown is { IsInResult: true } && !SortedStateRules.IsComparable(key) ? null : shown;
    }

    /// <summary>After a sort the bytes only break ties, and they do so alike on every replica.</summary>
    private static bool IsRanked(IOperation items) => items.User() switch
    {
        IInvocationOperation { TargetMethod.Name: "OrderBy" or "OrderByDescending" or "MinBy" or "MaxBy" } => true,
        { } next when next.Symbol()?.Name is "Keys" or "Values" or "Where" or "Select" or "SelectMany" or "GroupBy" or "ToList" or "ToArray" =>
            IsRanked(next),
        _ => false,
    };
}
