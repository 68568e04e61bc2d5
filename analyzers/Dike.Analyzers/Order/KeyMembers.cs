using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Knows a string member that repeats the key of its item, as <c>Name</c> does after <c>members[name] = new Member { Name = name }</c>.
/// </summary>
internal static class KeyMembers
{
    /// <summary>Whether the class around the use stores items under that member, in a table whose items the use's method enumerates.</summary>
    public static bool Repeats(IMemberReferenceOperation use)
    {
        if (use.Type?.SpecialType != SpecialType.System_String || use.Syntax.FirstAncestorOrSelf<TypeDeclarationSyntax>() is not { } owner)
        {
            return false;
        }

        IOperation[] around = [.. use.Root().Descendants()];
        if (around.Any(step => GivenTo(use.Member, step)?.DescendantsAndSelf().Any(IsKeyOfPair) == true))
        {
            return true;
        }

        ISymbol?[] tables = [.. around.Where(IsEnumerated).Select(table => table.Symbol())];
        return owner.Members.OfType<BaseMethodDeclarationSyntax>()
            .SelectMany(method => use.SemanticModel!.GetOperation(method)?.Descendants() ?? [])
            .Any(step => StoreOf(step) is var (table, key, value) && tables.Any(table.Symbol().IsSame) && IsStoredUnder(use.Member, key, value));
    }

    private static bool IsKeyOfPair(IOperation value) =>
        value is IPropertyReferenceOperation { Property: { Name: "Key", ContainingType.Name: "KeyValuePair" } };

    private static bool IsEnumerated(IOperation table) =>
        table is IMemberReferenceOperation && (table.Parent is IConversionOperation || table.Parent.Symbol()?.Name == "Values");

    private static (IOperation Table, IOperation Key, IOperation Value)? StoreOf(IOperation step) => step switch
    {
        ISimpleAssignmentOperation { Target: IPropertyReferenceOperation { Instance: { } table, Arguments.Length: 1 } entry } put =>
            (table, entry.Arguments[0].Value, put.Value),
        IInvocationOperation { TargetMethod.Name: "Add" or "TryAdd", Instance: { } table, Arguments.Length: 2 } add =>
            (table, add.Arguments[0].Value, add.Arguments[1].Value),
        _ => null,
    };

    private static bool IsStoredUnder(ISymbol member, IOperation key, IOperation value) =>
        (key.Symbol().IsSame(member) && IsSameCode(key.Receiver(), value) && !key.Ancestors().Any(outer => outer is ILoopOperation))
        || (value.Unconverted() is ILocalReferenceOperation ? value.Root() : value).Descendants().Any(step => IsSameCode(GivenTo(member, step), key));

    private static bool IsSameCode(IOperation? one, IOperation other) => one?.Syntax.IsEquivalentTo(other.Syntax, topLevel: false) == true;

    /// <summary>The value that an assignment or a constructor's argument gives to the member.</summary>
    private static IOperation? GivenTo(ISymbol member, IOperation step) => step switch
    {
        ISimpleAssignmentOperation assignment when assignment.Target.Symbol().IsSame(member) => assignment.Value,
        IArgumentOperation { Parent: IObjectCreationOperation made, Parameter: { } parameter } argument
            when made.Type.IsSame(member.ContainingType) && parameter.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase) => argument.Value,
        _ => null,
    };
}
