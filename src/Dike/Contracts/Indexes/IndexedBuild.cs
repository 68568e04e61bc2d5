using Dike.Migration;

namespace Dike;

/// <summary>One build's indexes of a machine, as a rolling deploy sees them. Nodes also keep the indexes of their peers' builds. Pure.</summary>
/// <param name="Schema">The build's schema.</param>
/// <param name="Indexes">What it declares.</param>
internal sealed record IndexedBuild(MachineSchema Schema, IndexDefinition[] Indexes)
{
    /// <summary>Reads one machine from a handshake.</summary>
    public static IndexedBuild Parse(string text, string machine) => new(MachineSchema.Parse(text, machine), IndexDefinition.AllIn(text, machine));

    /// <summary>The indexes of another build that none of this one's can stand for.</summary>
    public IEnumerable<IndexDefinition> Lacks(IndexedBuild other) =>
        other.Indexes.Where(index => !Array.Exists(Indexes, own => own.Name == index.Name && own.Agrees(index.Text)));

    /// <summary>Why look-ups would fail while both builds run, whichever is newer.</summary>
    public IEnumerable<string> ConflictsWith(IndexedBuild other) =>
        Lacks(other).Select(index => FindConflict(index, other))
            .Concat(other.Lacks(this).Select(index => other.FindConflict(index, this)))
            .OfType<string>().Distinct();

    /// <summary>Why this build cannot make the entries of another build's index from its own states, or null.</summary>
    public string? FindConflict(IndexDefinition index, IndexedBuild declaring)
    {
        try
        {
            Array.ForEach(index.Members, member => _ = new IndexPath(member, Schema, declaring.Schema));
            return null;
        }
        catch (MigrationException refusal)
        {
            return $"Look-ups by {index.Name} would fail, because {refusal.Message}. "
                + "Change that member in a deploy of its own, in which neither build indexes it.";
        }
    }
}
