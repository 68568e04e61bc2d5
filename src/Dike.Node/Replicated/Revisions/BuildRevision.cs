using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Dike.Compatibility;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>The revision of this build of a machine, and whose logs it may apply. Safe from any thread.</summary>
internal sealed class BuildRevision
{
    private static readonly ConditionalWeakTable<MachineType, BuildRevision> Known = [];

    private readonly ConcurrentDictionary<Revision, bool> _applies = [];
    private readonly MachineType _type;

    // Lazy, because making the schema runs user code.
    private readonly Lazy<Revision?> _own;

    private BuildRevision(MachineType type)
    {
        _type = type;
        _own = new(() => type.Code.Length == 0 || type.Contract.Sheet is null ? null : Revision.Of(type.Code, StateMigration.SchemaOf(type)));
    }

    /// <summary>Null for a machine without generated code, and for the directory.</summary>
    public Revision? Own => _own.Value;

    public static BuildRevision Of(MachineType type) => Known.GetValue(type, static type => new BuildRevision(type));

    /// <summary>Whether this build gives the commands of a revision their original results, and reads its bytes as they are.</summary>
    public bool Applies(Revision logged) => logged == Own || _applies.GetOrAdd(logged, Extends);

    /// <summary>
    /// Follows a stored log in which one revision extends another. Release 0.3 logged that for any raised version, and its commands must
    /// keep their results. Call it before a group is opened.
    /// </summary>
    public void NoteExtension(Revision older, Revision newer)
    {
        if (Applies(newer) && !Applies(older))
        {
            _applies[older] = Extends(older, guards: "");
            Invariant.Require(!Applies(older) || Own!.Version > older.Version, $"{Own} takes on {older} without a higher version");
        }
    }

    /// <summary>The names of the parts of a revision's code that this build lacks, or may run differently.</summary>
    public string[] ChangedSince(Revision logged) =>
        VersionGuards.Unguarded(HashesOf(logged), HashesOf(Own!), logged.Version, Own!.Version, _type.Guards);

    private static Dictionary<string, string> HashesOf(Revision revision) =>
        revision.Parts.ToDictionary(line => line[..line.LastIndexOf(' ')], line => line[(line.LastIndexOf(' ') + 1)..]);

    /// <summary>A build that lacks the logged version runs none of its commands. It must stall, because a handover would bar the way back.</summary>
    private bool Extends(Revision logged) => Extends(logged, _type.Contract.MinVersion > logged.Version ? "" : _type.Guards);

    private bool Extends(Revision logged, string guards) => Own is null
        || (VersionGuards.Unguarded(HashesOf(logged), HashesOf(Own), logged.Version, Own.Version, guards).Length == 0
            && ContractDiff.ReadsLogOf(logged.Sheet, Own.Sheet)
            && StateMigration.From(logged.Schema, _type) is null
            && CallMigration.From(logged.Schema, _type) is null);
}
