using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using static System.FormattableString;

namespace Dike.Generators.Parsing;

/// <summary>Turns a machine's valid indexes into models.</summary>
internal static class IndexParser
{
    public static EquatableArray<IndexModel> Parse(MachineShape machine) => new(
        from index in IndexShape.Find(machine)
        where index.Problem is null
        let root = machine.Snapshots.IsEmpty ? "" : SchemaNote.Snapshot + "."
        select new IndexModel(
            index.Name,
            string.Join(" ", index.Members.Select(member => $"{root}{member.Path}{(member.IgnoresCase ? "~" : "")}:{Describe(member.Type)}")),
            index.Members.All(member => MachineParser.IsPublic(member.Type)),
            new(ParametersOf(index)))
        {
            TakesLists = machine.Types.Compilation is CSharpCompilation { LanguageVersion: >= LanguageVersion.CSharp13 },
        });

    private static string Describe(ITypeSymbol type) => type is INamedTypeSymbol { EnumUnderlyingType: { } number }
        ? $"{number.Name}:{string.Join(",", ValuesOf(type).OrderBy(value => value, StringComparer.Ordinal))}"
        : type.Name;

    private static IEnumerable<string> ValuesOf(ITypeSymbol type) =>
        type.GetMembers().OfType<IFieldSymbol>().Where(value => value.IsConst).Select(value => Invariant($"{value.Name}={value.ConstantValue}"));

    /// <summary><c>_profile.Email</c> becomes <c>profileEmail</c>.</summary>
    private static IEnumerable<IndexMemberModel> ParametersOf(IndexShape index)
    {
        HashSet<string> taken = [];
        foreach (IndexedMember member in index.Members)
        {
            string name = string.Concat(member.Path.Split(['.', '_', '[', ']'], StringSplitOptions.RemoveEmptyEntries)
                .Select((word, place) => (place == 0 ? char.ToLowerInvariant(word[0]) : char.ToUpperInvariant(word[0])) + word.Substring(1)));
            name = SyntaxFacts.IsValidIdentifier(name) ? name : "value";
            while (!taken.Add(name))
            {
                name += "_";
            }

            bool isString = member.Type.SpecialType == SpecialType.System_String;
            yield return new IndexMemberModel(name, TypeNames.ForCodec(member.Type), member.MayBeNull, isString);
        }
    }
}
