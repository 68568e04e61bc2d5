using System.Composition;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Analyzers.Rules;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.CodeFixes;

/// <summary>Sorts a hash collection by its keys where it is enumerated. Only keys with one order everywhere, and no two of which rank the same.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(DIKE0005Fix)), Shared]
public sealed class DIKE0005Fix() : EditingFixProvider("Sort by key first", DIKE0005_HashOrderInHandler.Id)
{
    private protected override bool EditsCause => true;

    private protected override bool TryEdit(SyntaxNode node, SourceEdits edits)
    {
        if (edits.Model.GetOperation(node) is not { Type: var type } collection || SequenceTypes.KeepsOrderOfArrival(type)
            || collection.Type.Parts().FirstOrDefault() is not { } key || !SequenceTypes.IsCollection(collection.Type) || !HasOneOrder(key))
        {
            return false;
        }

        IOperation items = collection.Parent is IPropertyReferenceOperation { Property.Name: "Keys" or "Values" } part ? part : collection;
        if (items.User() is not (IForEachLoopOperation or ISpreadOperation) && items.Parent?.Type?.OriginalDefinition.SpecialType != SpecialType.System_Collections_Generic_IEnumerable_T)
        {
            return false;
        }

        string comparer = key.SpecialType == SpecialType.System_String ? edits.NameOf("System.StringComparer", node) + ".Ordinal" : "";
        string byKey = $"OrderBy(entry => entry.Key{(comparer.Length > 0 ? ", " : "")}{comparer})";
        if (items != collection && items.Syntax is MemberAccessExpressionSyntax { Name: { Identifier.ValueText: "Values" } values })
        {
            edits.Replace(values.Span, byKey + ".Select(entry => entry.Value)");
        }
        else
        {
            edits.Continue(items.Syntax, items == collection && collection.Type.Parts().Length == 2 ? "." + byKey : $".Order({comparer})");
        }

        edits.Import("System.Linq", "Enumerable", node);
        return true;
    }

    private static bool HasOneOrder(ITypeSymbol key) =>
        key.TypeKind == TypeKind.Enum || (Mutability.IsPlain(key) && key.IsOfFramework() && key.AllInterfaces.Any(role => role.Is("System.IComparable")));
}
