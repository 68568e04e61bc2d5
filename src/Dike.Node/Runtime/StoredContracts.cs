using Dike.Compatibility;
using Dike.Node.Legacy;
using Dike.Node.Persistence;
using Dike.Node.Replicated;
using Dike.Storage;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Runtime;

/// <summary>
/// Keeps a build from data that it would misread. A document has the contracts of the builds that ran on the directory, and each start compares its own with them: the handshake does not
/// help a node that is alone, or a cluster whose nodes all get the new build. Used by who starts the node, before anything is written under the new contracts.
/// </summary>
/// <param name="directory">The node's directory.</param>
/// <param name="node">Its name.</param>
/// <param name="machines">The machines of this build.</param>
/// <param name="hasSnapshotOf">Whether the directory has a snapshot of a machine, by its wire name. Without one no state is stored: it is made anew from the commands.</param>
/// <param name="logger">Told of what goes unchecked.</param>
internal sealed class StoredContracts(DataDirectory directory, string node, StateMachineCollection machines, Predicate<string> hasSnapshotOf, ILogger logger)
{
    private readonly ContractsDocument _document = new(directory, node, logger);
    private readonly EarlierContracts _earlier = new(directory.Location, node, machines, hasSnapshotOf, logger);

    /// <summary>See <see cref="ReleaseUpgrade.Note"/>. Empty for no such comment.</summary>
    public string Release { get; init; } = "";

    /// <inheritdoc cref="Groups.IDeployBarrier.IsRescue"/>
    public bool IsRescue { get; init; }

    /// <summary>Notes the contracts of this build, durably, unless one of them does not fit.</summary>
    /// <param name="isGuarded">Whether revisions guard all data of a machine, so that its earlier contracts do not matter.</param>
    /// <exception cref="DikeConfigurationException">One does not fit; the document is as it was.</exception>
    /// <exception cref="IOException">The document cannot be read or written.</exception>
    public void Admit(Predicate<MachineType>? isGuarded = null)
    {
        StoredContract[]? stored = _document.Read();
        StoredContract[] own =
            [.. machines.Names.Select(name => new StoredContract(TextOf(name, stored), HasStates: true)).Where(one => one.Text.Length > 0)];
        StoredContract[] next =
            [.. (stored ?? []).Except(own).Select(one => _earlier.WhatIsLeftOf(one, isGuarded)).OfType<StoredContract>().Distinct(), .. own];
        if (stored is null || !stored.SequenceEqual(next))
        {
            _document.Write(next);
        }
    }

    /// <exception cref="DikeConfigurationException">A member has the name that another had before a rename.</exception>
    private string NoteFormerNames(MachineType type, StoredContract[]? stored)
    {
        if (type.Contract.Sheet is null)
        {
            return "";
        }

        StoredContract? last = stored?.LastOrDefault(one => one.ReadSheet().Machine == type.Contract.Name);
        var names = new FormerNames(type.Schema, last?.Text ?? "");
        if (names.Reuse is { } reuse && !IsRescue)
        {
            throw Refusal.Configuration($"{reuse} Until then, start the previous build on '{directory.Location}'.");
        }

        return names.Notes;
    }

    private string TextOf(string machine, StoredContract[]? stored)
    {
        MachineType type = machines.Find(machine)!;
        string text = type.Contract.Text + SubclassHistory.NoteOf(type) + NoteFormerNames(type, stored);
        return text.Length == 0 || Release.Length == 0 ? text : text + new SchemaNote(ReleaseUpgrade.NoteKind, "", Release).ToLine(machine);
    }
}
