using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>A hash collection is written in the order of its bytes. The export behind an import gives the same bytes again, so no comparison at run time shows that an order is gone.</summary>
internal static class DIKE0067_ExportLosesOrder
{
    public const string Id = "DIKE0067";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Export loses the order of a collection",
        "'{0}' is only exported as a {1}, which keeps no order, so a restored replica has its items in another one; export a list or an OrderedDictionary, or sort them in Import",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A list, queue or ordered dictionary that Import fills from a set or dictionary of the snapshot does not have the order that it had.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(INamedTypeSymbol machine, MemberUses uses, DeterminismEngine engine)
    {
        if (SnapshotShape.MethodsOf(machine).FirstOrDefault(method => !method.ReturnsVoid) is not { } export || uses.In(Implementations.Running(export, machine) ?? export) is not { } exported)
        {
            return [];
        }

        return from member in exported
               where member.Key is { IsStatic: false } key && key.IsStored() && !key.IsTransient() && SequenceTypes.KeepsOrderOfArrival(member.First().Type)
               let ends = member.Where(use => use.User().Symbol()?.Name is not ("Count" or "Length")).Select(use => HashCollectionOf(use, engine)).ToArray()
               where ends.Length > 0 && Array.TrueForAll(ends, end => end is not null) && !IsSortedAgain(member.Key!, uses)
               select Diagnostic.Create(Descriptor, engine.Compilation.ContainsSyntaxTree(ends[0]!.Syntax.SyntaxTree) ? ends[0]!.Syntax.GetLocation() : MachineLocation.Of(machine, member.Key!), member.Key!.Name, ends[0]!.Type!.Name);
    }

    /// <summary>Where the items become a hash collection that is handed on as such; null if they do not, or take their positions along.</summary>
    private static IOperation? HashCollectionOf(IOperation items, DeterminismEngine engine)
    {
        IOperation? next = items.User() is ISpreadOperation spread ? spread.Parent : items.User();
        if (engine.Catalogue.OfType(items.Type) is { Fault: Fault.Order, Verdict: not Verdict.Allowed })
        {
            return next is IReturnOperation or ITupleOperation or IAssignmentOperation { Parent: IObjectOrCollectionInitializerOperation } || (next is IObjectCreationOperation { Type: { } made } && !made.IsOfFramework()) ? items : null;
        }

        return next is ICollectionExpressionOperation || (next is IInvocationOperation or IObjectCreationOperation && next.Symbol()!.IsOfFramework() && KeepsItemsAlone(next)) ? HashCollectionOf(next, engine) : null;
    }

    private static bool KeepsItemsAlone(IOperation call) =>
        call.Symbol()!.Name is var name && (name is ".ctor" or "Where" or "Select" or "CreateRange" || name.StartsWith("To", StringComparison.Ordinal))
        && call.Arguments().All(argument => argument.Value is not IDelegateCreationOperation function
            || (function.Target is IAnonymousFunctionOperation { Symbol.Parameters.Length: 1 } lambda && !lambda.Descendants().Any(part => part is IIncrementOrDecrementOperation)));

    /// <summary>Then the order follows from the items: the code that fills it sorts, puts each at its place, or has a helper that may.</summary>
    private static bool IsSortedAgain(ISymbol member, MemberUses uses) => uses.InRestore() is not { } restore || restore[member].Select(use => use.Root()).Distinct().SelectMany(body => body.Descendants()).Any(step => step switch
    {
        IInvocationOperation { TargetMethod: var method } => !method.IsOfFramework() || method.Name.Contains("Sort") || method.Name is "Order" or "OrderDescending" or "OrderBy" or "OrderByDescending" or "BinarySearch",
        IArrayElementReferenceOperation => step.Assignment() is not null,
        _ => step is IObjectCreationOperation && SequenceTypes.IsSorted(step.Type),
    });
}
