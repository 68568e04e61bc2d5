using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Dike.Compatibility;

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

    /// <summary>A raised version is the author's promise that the old behaviour is kept.</summary>
    private bool Extends(Revision logged) => Own is null
        || ((Own.Version > logged.Version || logged.Parts.IsSubsetOf(Own.Parts))
            && ContractDiff.ReadsLogOf(logged.Sheet, Own.Sheet)
            && StateMigration.From(logged.Schema, _type) is null
            && CallMigration.From(logged.Schema, _type) is null);
}
