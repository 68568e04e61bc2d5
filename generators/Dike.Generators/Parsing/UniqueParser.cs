using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using static System.FormattableString;

namespace Dike.Generators.Parsing;

/// <summary>Turns a machine's valid unique rules into models.</summary>
internal static class UniqueParser
{
    /// <param name="machine">The machine.</param>
    /// <param name="state">Its members, in the order of <see cref="MachineModel.State"/>.</param>
    public static EquatableArray<UniqueModel> Parse(MachineShape machine, IReadOnlyList<StateMember> state) => new(
        from rule in UniqueShape.Find(machine)
        where rule.Problem is null
        let comparison = rule.Options.IgnoresCase ? SchemaNote.IgnoreCase : SchemaNote.Exact
        select new UniqueModel(
            rule.Name,
            string.Join(" ", rule.Members.Select(member => Describe(member, rule.Options)).Prepend(comparison)),
            rule.Members.All(member => MachineParser.IsPublic(member.Type)),
            new(MembersOf(rule, state))));

    public static string? FindFault(MachineShape machine) => UniqueShape.Find(machine).Find(rule => rule.Problem is not null) is { } faulty
        ? $"its unique rule '{faulty.Name}' cannot be kept: {faulty.Problem}"
        : null;

    private static string Describe(UniqueMemberShape member, UniqueOptions options)
    {
        string folds = options.Folded.Contains(member.Path) ? "~" : "";
        string counts = options.Counted.Contains(member.Path) ? "?" : "";
        return $"{member.Path}{folds}{counts}:{Describe(member.Type)}";
    }

    private static string Describe(ITypeSymbol type) => type is INamedTypeSymbol { EnumUnderlyingType: { } number }
        ? $"{number.Name}:{string.Join(",", ValuesOf(type).OrderBy(value => value, StringComparer.Ordinal))}"
        : type.Name;

    private static IEnumerable<string> ValuesOf(ITypeSymbol type) =>
        type.GetMembers().OfType<IFieldSymbol>().Where(value => value.IsConst).Select(value => Invariant($"{value.Name}={value.ConstantValue}"));

    /// <summary><c>_profile.Email</c> becomes <c>profileEmail</c>.</summary>
    private static IEnumerable<UniqueMemberModel> MembersOf(UniqueShape rule, IReadOnlyList<StateMember> state)
    {
        HashSet<string> taken = ["cancellationToken"];
        foreach (UniqueMemberShape member in rule.Members)
        {
            string name = string.Concat(member.Path.Split(['.', '_'], StringSplitOptions.RemoveEmptyEntries)
                .Select((word, place) => (place == 0 ? char.ToLowerInvariant(word[0]) : char.ToUpperInvariant(word[0])) + word.Substring(1)));
            name = SyntaxFacts.IsValidIdentifier(name) ? name : "value";
            while (!taken.Add(name))
            {
                name += "_";
            }

            int root = state.TakeWhile(stored => stored.Name != member.Path.Split('.')[0]).Count();
            yield return new UniqueMemberModel(name, TypeNames.ForCodec(member.Type), root, member.Suffix);
        }
    }
}
