using Dike.Backup;
using Dike.Cli;
using Dike.Compatibility;
using Dike.Inspection;
using Dike.Json;
using Dike.Sql.Columns;
using Dike.Uniqueness;

namespace Dike.Sql.Tables;

internal enum TableKind
{
    Ring,
    Workflows,
    DeadLetters,
    Timers,
    Events,
}

/// <summary>A table, and the rings that a copy needs for it.</summary>
internal sealed record TableDefinition(string Name, TableKind Kind, string[] Rings)
{
    /// <summary>Whether it is the form in <see cref="RowColumns.TextSchema"/>.</summary>
    public bool IsText { get; init; }

    public string Schema => IsText ? RowColumns.TextSchema : "main";

    /// <summary>What it needs of its rings.</summary>
    public RingParts Parts => Kind switch
    {
        TableKind.Ring or TableKind.Workflows => RingParts.States,
        TableKind.DeadLetters => RingParts.Outbox,
        TableKind.Timers => RingParts.Timers,
        TableKind.Events => RingParts.Events,
    };
}

/// <summary>The tables of a cluster or a backup. Their columns are known only from a copy.</summary>
internal sealed class Catalog
{
    private static readonly string[] OwnNames = ["workflows", "dead_letters", "timers", "events"];

    private readonly ILookup<string, ContractSheet?> _sheets;

    /// <param name="sheets">The contracts of each ring. One is null if it is unknown.</param>
    /// <param name="chosen">The rings to keep, or empty for all.</param>
    /// <exception cref="UsageException">A chosen ring does not exist.</exception>
    public Catalog(ILookup<string, ContractSheet?> sheets, string[] chosen)
    {
        _sheets = sheets;

        // A claim is only a hash and a key, and may still name a key that was erased. The Data Protection keys are secrets.
        string[] all = [.. sheets.Select(ring => ring.Key).Where(ring => ring is not (UniqueContract.Name or Hosting.DataProtectionContract.Name))];
        string[] kept = Array.ConvertAll(chosen, name => Names.Find(all, one => one, name)
            ?? throw new UsageException($"--ring: there is no ring '{name}'. There are: {string.Join(", ", all.DefaultIfEmpty("none"))}."));
        Rings = [.. all.Where(ring => kept.Length == 0 || kept.Contains(ring)).Order(StringComparer.Ordinal)];
        IsPartial = Rings.Length < all.Length;
        string[] names = SqlNames.Distinguish(
            [.. Rings.Select(ring => (ring, ring)), .. OwnNames.Select(name => (name, $"dike_{name}"))], [], "the tables", Notes);
        Tables =
        [
            .. Rings.Zip(names, (ring, name) => new TableDefinition(name, TableKind.Ring, [ring])),
            new(names[^4], TableKind.Workflows, RingsThatMayHave(GeneratedMembers.HasWorkflow)),
            new(names[^3], TableKind.DeadLetters, Rings),
            new(names[^2], TableKind.Timers, Rings),
            new(names[^1], TableKind.Events, RingsThatMayHave(sheet => sheet.Methods.Any(line => SchemaNote.IsEvent(line.Name)))),
        ];
    }

    public string[] Rings { get; }

    /// <summary>Whether the user has left rings out.</summary>
    public bool IsPartial { get; }

    /// <summary>Without their text forms.</summary>
    public TableDefinition[] Tables { get; }

    /// <summary>About the tables that do not have their usual names.</summary>
    public List<string> Notes { get; } = [];

    public static Catalog Of(BackupManifest manifest, string[] chosen) =>
        new(manifest.Writers().ToLookup(writer => writer.Ring.Name, writer => (ContractSheet?)writer.Schema.Sheet), chosen);

    /// <summary>The usual names of a ring's columns, as its contracts tell them.</summary>
    public IEnumerable<string> ColumnsOf(string ring) =>
        _sheets[ring].OfType<ContractSheet>().SelectMany(sheet => sheet.MembersOf("")).Select(member => member.Name.TrimStart('_')).Distinct();

    private string[] RingsThatMayHave(Predicate<ContractSheet> has) =>
        Array.FindAll(Rings, ring => _sheets[ring].Any(sheet => sheet is null || has(sheet)));
}
