using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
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
        from severity in SeveritiesOf(use, SortedStateRules.IsComparable(key), engine).OrderByDescending(one => one).Take(1)
        let sorted = member.Field.Type.Name.Replace("State", "StateSorted")
        select Diagnostic.Create(Descriptor, use.Syntax.GetLocation(), severity, null, null, member.Name, sorted);

    /// <summary>No code expects an order of keys that only wrap GUIDs.</summary>
    private static bool IsInByteOrder(ITypeSymbol key, TypeClassifier types) =>
        types.Classify(key) is { Form: not (TypeForm.Scalar or TypeForm.Enum) } or { Scalar: "Version" or "Uri" }
        && types.Reach([key]).Any(part => part is { Form: TypeForm.Scalar, Scalar: not "Guid" });

    /// <summary>
    /// Code that takes the first or last entries expects an order. For code that searches or returns them, any stable one may do.
    /// A caller expects a sorted result only if the keys have an order.
    /// </summary>
    private static IEnumerable<DiagnosticSeverity> SeveritiesOf(IOperation items, bool hasOrder, DeterminismEngine engine) => items.User() switch
    {
        IInvocationOperation { TargetMethod.Name: "First" or "FirstOrDefault" or "Last" or "LastOrDefault" } pick =>
            [pick.Given("Func") is null ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning],
        IInvocationOperation { TargetMethod.Name: "Take" or "TakeLast" or "TakeWhile" or "SkipWhile" or "ElementAt" or "ElementAtOrDefault" } =>
            [DiagnosticSeverity.Error],
        IForEachLoopOperation loop when loop.Descendants().Any(step => step is IBranchOperation jump && jump.Target.IsSame(loop.ExitLabel)) =>
            [DiagnosticSeverity.Error],
        IReturnOperation when hasOrder && SequenceTypes.KeepsOrderOfArrival(items.Type) => [DiagnosticSeverity.Warning],
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } =>
            engine.Bodies.UsesOf(local.Symbol, items).Skip(1).TakeWhile(use => use.User().Symbol()?.Name != "Sort")
                .SelectMany(use => SeveritiesOf(use, hasOrder, engine)),
        ISpreadOperation { Parent: { } copy } => SeveritiesOf(copy, hasOrder, engine),
        { } next when next is ITranslatedQueryOperation
            || next.Symbol()?.Name is "Keys" or "Values" or "Where" or "Select" or "SelectMany" or "Skip" or "Reverse" or "ToList" or "ToArray" =>
            SeveritiesOf(next, hasOrder, engine),
        _ => [],
    };
}
