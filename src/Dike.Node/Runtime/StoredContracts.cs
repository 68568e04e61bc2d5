using Dike.Compatibility;
using Dike.Node.Diagnostics;
using Dike.Node.Persistence;
using Dike.Node.Replicated;
using Dike.Storage;
using Dike.Wire;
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
    /// <summary>The name of the document.</summary>
    public const string DocumentName = "contracts";

    private const byte Format = 1;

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
        Stored[]? stored = Read();
        Stored[] own = [.. machines.Names.Select(name => new Stored(TextOf(name, stored), HasStates: true)).Where(one => one.Text.Length > 0)];
        Stored[] next = [.. (stored ?? []).Except(own).Select(one => WhatIsLeftOf(one, isGuarded)).OfType<Stored>().Distinct(), .. own];
        if (stored is null || !stored.SequenceEqual(next))
        {
            Write(next);
        }
    }

    /// <summary>Null unless an earlier contract may tell of data that the one of this build does not: behind a build that was taken back, the next one must still fit what that has written.</summary>
    private Stored? WhatIsLeftOf(Stored stored, Predicate<MachineType>? isGuarded)
    {
        ContractSheet earlier = new ContractSet(stored.Text).Sheets.Single();
        if (machines.Find(earlier.Machine)?.Contract is not { Sheet: { } own } contract)
        {
            return stored;
        }

        if (isGuarded?.Invoke(machines.Find(contract.Name)!) == true)
        {
            return null;
        }

        string? ofState = stored.HasStates ? ContractDiff.FindConflictOfState(earlier, own) : null;
        if ((ContractDiff.FindConflictOfLog(earlier, own) ?? (ofState is not null && hasSnapshotOf(contract.Name) ? ofState : null)) is not { } conflict)
        {
            Stored left = stored with { HasStates = stored.HasStates && ofState is null && !ContractDiff.ReadsStatesOf(earlier, own) };
            return left.HasStates || !ContractDiff.ReadsLogOf(earlier, own) ? left : null;
        }

        if (!contract.Hash.Equals(machines.AcceptedContractOf(contract.Name), StringComparison.OrdinalIgnoreCase))
        {
            throw Refusal.Configuration(
                $"The data in '{directory.Location}' was used by a build whose contract of {contract.Name} differs. "
                + $"This build would misread the data, because {conflict}. "
                + "Data from before feature level 5 is not migrated. Start the old code on this version of Dike, wait for the level, and then "
                + "deploy the change. If you do not need the data, start with an empty directory. "
                + $"If you know that nothing stored is affected, set Dike:StateMachines:{contract.Name}:AcceptedContract to {contract.Hash}.");
        }

        NodeLog.BreakAccepted(logger, node, contract.Name, conflict);
        return null;
    }

    /// <summary>By machine, the contract of the last build that had it. Null if there is no document.</summary>
    public Dictionary<string, string>? ReadLatest() => Read()?
        .GroupBy(one => new ContractSet(one.Text).Sheets.Single().Machine).ToDictionary(builds => builds.Key, builds => builds.Last().Text);

    /// <summary>Replaces a comment, durably.</summary>
    public void Replace(string before, string after)
    {
        if (Read() is { } stored)
        {
            Write([.. stored.Select(one => one with { Text = one.Text.Replace(before, after, StringComparison.Ordinal) })]);
        }
    }

    /// <exception cref="DikeConfigurationException">A member has the name that another had before a rename.</exception>
    private string NoteFormerNames(MachineType type, Stored[]? stored)
    {
        if (type.Contract.Sheet is null)
        {
            return "";
        }

        Stored? last = stored?.LastOrDefault(one => new ContractSet(one.Text).Sheets.Single().Machine == type.Contract.Name);
        var names = new FormerNames(type.Schema, last?.Text ?? "");
        if (names.Reuse is { } reuse && !IsRescue)
        {
            throw Refusal.Configuration($"{reuse} Until then, start the previous build on '{directory.Location}'.");
        }

        return names.Notes;
    }

    private string TextOf(string machine, Stored[]? stored)
    {
        MachineType type = machines.Find(machine)!;
        string text = type.Contract.Text + SubclassHistory.NoteOf(type) + NoteFormerNames(type, stored);
        return text.Length == 0 || Release.Length == 0 ? text : text + new SchemaNote(ReleaseUpgrade.NoteKind, "", Release).ToLine(machine);
    }

    private void Write(Stored[] all) => Documents.Write(directory, DocumentName, writer =>
    {
        writer.Byte(Format);
        writer.Int32(all.Length);
        foreach (Stored one in all)
        {
            writer.String(one.Text);
            writer.Bool(one.HasStates);
        }
    });

    private Stored[]? Read()
    {
        if (Documents.ReadUnlessLost(directory, DocumentName, path => NodeLog.CheckLost(logger, node, path)) is not { } document)
        {
            return null;
        }

        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "list of contracts");
        var all = new Stored[reader.Count(sizeof(int) + 1)];
        for (int index = 0; index < all.Length; index++)
        {
            all[index] = new Stored(reader.String(int.MaxValue), reader.Bool());
        }

        reader.End();
        return all;
    }

    /// <param name="Text">The lines of one machine.</param>
    /// <param name="HasStates">Whether what they say of the state counts. What they say of commands always does.</param>
    private sealed record Stored(string Text, bool HasStates);
}
