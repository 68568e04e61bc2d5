using Dike.Compatibility;
using Dike.Node.Network;
using Dike.Node.Persistence;
using Dike.Node.Replicated;
using Dike.Storage;
using Dike.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Legacy;

/// <summary>
/// Finds each machine's <see cref="SubclassRule"/>. The stored contract of the last build tells it: subclasses that it does not list failed.
/// This build replaces that contract, so it keeps the rule in a comment, which also tells the nodes that join with an empty directory.
/// </summary>
internal sealed class SubclassHistory(DataDirectory directory, LocalNode local, StateMachineCollection machines)
{
    private const string NoteKind = "subclasses";

    private readonly Lock _gate = new();
    private readonly MachineType[] _machines = [.. machines.Names.Select(name => machines.Find(name)!)];

    // A lost document is logged when the build is admitted.
    private readonly ContractsDocument _stored = new(directory, local.Identity.Name, NullLogger.Instance);

    /// <summary>The comment that is stored with a machine's contract.</summary>
    public static string NoteOf(MachineType type) => type is { Subclasses: { } rule, Contract.Sheet: not null }
        ? new SchemaNote(NoteKind, "", (rule == SubclassRule.Open ? SubclassRule.Succeed : rule).ToString()).ToLine(type.Contract.Name)
        : "";

    /// <summary>Sets the rules. Call it before any command is replayed, and before this build's contracts are stored.</summary>
    /// <param name="groups">The groups that have a log here.</param>
    public void Admit(IEnumerable<GroupId> groups)
    {
        bool hasLogs = groups.Any(group => group != GroupId.Directory);
        Dictionary<string, string>? contracts = _stored.ReadLatest();
        foreach (MachineType type in _machines)
        {
            string name = type.Contract.Name;
            type.Subclasses = machines.Options.GetValueOrDefault(name)?.LoggedBy switch
            {
                StateMachineOptions.FirstRelease => SubclassRule.Fail,
                StateMachineOptions.SecondRelease => SubclassRule.Succeed,
                _ when contracts is null && hasLogs => SubclassRule.Unknown,
                _ => OfDirectory(contracts?.GetValueOrDefault(name) ?? "", name, hasLogs),
            };
            Announce(type);
        }

        local.OnPeer += Learn;
    }

    private static SubclassRule OfDirectory(string contract, string machine, bool hasLogs) => Noted(contract, machine) switch
    {
        SubclassRule.Succeed when !hasLogs => SubclassRule.Open,
        var noted => noted ?? OfRelease(contract, machine),
    };

    private static SubclassRule? Noted(string contracts, string machine) =>
        Enum.TryParse(SchemaNote.AllIn(contracts, machine).FirstOrDefault(note => note.Kind == NoteKind)?.Value, out SubclassRule rule) ? rule : null;

    private static SubclassRule OfRelease(string contracts, string machine) => new ContractSet(contracts).Find(machine) switch
    {
        null => SubclassRule.Open,
        var sheet => sheet.Lines.Any(line => line.Kind == LineKind.Type && sheet.Find(LineKind.Type, WireType.SubclassesOf(line.Name)) is not null)
            ? SubclassRule.Succeed
            : SubclassRule.Fail,
    };

    private void Announce(MachineType type)
    {
        if (type.Subclasses == SubclassRule.Fail)
        {
            local.Contracts += NoteOf(type);
        }
    }

    /// <summary>A peer's entries arrive only after its handshake, so its rule is durable here before any of them runs.</summary>
    private void Learn(Hello peer)
    {
        lock (_gate)
        {
            foreach (MachineType type in _machines.Where(type => type is { Subclasses: SubclassRule.Open, Contract.Sheet: not null }))
            {
                string name = type.Contract.Name;
                if (Noted(peer.Contracts, name) == SubclassRule.Fail)
                {
                    _stored.Replace(NoteOf(type), new SchemaNote(NoteKind, "", nameof(SubclassRule.Fail)).ToLine(name));
                    type.Subclasses = SubclassRule.Fail;
                    Announce(type);
                }
            }
        }
    }
}
