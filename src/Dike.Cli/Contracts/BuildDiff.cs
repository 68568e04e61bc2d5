using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Cli.Contracts;

/// <summary>What a deploy does between two builds of a machine: which code changes, and how the state migrates.</summary>
internal static class BuildDiff
{
    public const string Migration = "migration";

    private const string Index = "index";

    public static IEnumerable<ChangeDocument> Of(string machine, BuiltMachine older, BuiltMachine newer)
    {
        string[] unguarded = newer.Unguarded(older);
        IEnumerable<ChangeDocument> ofCode =
            from part in newer.Changed(older)
            let verdict = unguarded.Contains(part) ? ChangeVerdict.Behaviour : ChangeVerdict.Compatible
            select new ChangeDocument(verdict.ToString().ToLowerInvariant(), machine, Describe(part));
        return ofCode.Concat(OfIndexes(older.Indexes, newer.Indexes).Select(text => new ChangeDocument(Index, machine, text)))
            .Concat(OfState(older, newer).Select(text => new ChangeDocument(Migration, machine, text)));
    }

    private static string Describe(string part) => part switch
    {
        CodePart.Machine => "code that all commands depend on has changed: constructors, restore and migration methods, attributes or build options",
        _ when part.StartsWith(CodePart.StatePrefix, StringComparison.Ordinal) =>
            $"the declaration, initial value or types of state member {part[CodePart.StatePrefix.Length..]} have changed",
        _ => $"the code of {part} has changed",
    };

    private static IEnumerable<string> OfIndexes(IndexDefinition[] older, IndexDefinition[] newer)
    {
        foreach (IndexDefinition gone in older.ExceptBy(newer.Select(index => index.Name), index => index.Name))
        {
            yield return $"index {gone} is removed, so look-ups by it fail";
        }

        foreach (IndexDefinition index in newer)
        {
            IndexDefinition? was = Array.Find(older, one => one.Name == index.Name);
            if (was is null)
            {
                yield return $"index {index} is new, and each node builds it in the background";
            }
            else if (!index.Agrees(was.Text))
            {
                string change = was.ToString() == index.ToString() ? "has other types or enum values" : $"changes to {index}";
                yield return $"index {was} {change}; nodes rebuild it, and look-ups between the two builds fail";
            }
        }
    }

    private static IEnumerable<string> OfState(BuiltMachine older, BuiltMachine newer) => ValueConverter.ForState(older.Schema, newer.Schema) switch
    {
        null => [],
        { Obstacles: [] } => ["the state migrates by name in a deploy; nodes check the stored values first"],
        var converter => converter.Obstacles.Select(obstacle => $"a node with such data refuses the deploy: {obstacle}"),
    };
}
