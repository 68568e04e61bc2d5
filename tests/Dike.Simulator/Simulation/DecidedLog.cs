using System.Buffers.Binary;
using System.Globalization;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Testing.Checkers;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// What all groups of a run have decided, as the first replica that learned it told it: the commands in readable form for the checkers that take the log as their witness, and
/// of everything else a hash. Whatever another replica tells later must be the same. Filled by the <see cref="RunObserver"/>.
/// </summary>
/// <param name="onRaised">Told of every entry that has raised a group's machine version.</param>
internal sealed class DecidedLog(Action onRaised)
{
    private readonly List<WitnessEntry> _commands = [];
    private readonly Dictionary<(int Group, long Slot), ulong> _hashes = [];
    private readonly Dictionary<int, VersionModel> _versions = [];
    private readonly Dictionary<int, long> _logTimes = [];

    /// <summary>The decided commands of all groups, in the order in which they became known.</summary>
    public IReadOnlyList<WitnessEntry> Commands => _commands;

    /// <summary>A replica has learned that a batch is decided.</summary>
    /// <returns>How it differs from what was known, or null.</returns>
    public string? Take(int group, EntryBatch batch, ulong hash, long now)
    {
        if (_hashes.TryGetValue((group, batch.First.Value), out ulong known))
        {
            return known == hash ? null : string.Create(CultureInfo.InvariantCulture, $"slot {batch.First} is decided with another value than elsewhere ({batch})");
        }

        _hashes.Add((group, batch.First.Value), hash);
        if (group != 0 && batch.Kind == EntryKind.Commands)
        {
            Read(group, batch, now);
        }

        return null;
    }

    private void Read(int log, EntryBatch batch, long now)
    {
        LogBatch decoded = BatchCodec.Decode(batch.Payload);
        ArraySegment<LogEntry> entries = decoded.Entries;
        int group = decoded.Header.Hosted?.Group ?? log;
        VersionModel version = VersionOf(group);

        // A batch without commands moves log time too, and a new leader that has not applied it yet stamps its own with less.
        long logTime = _logTimes[log] = Math.Max(_logTimes.GetValueOrDefault(log), decoded.Header.LogTime);
        for (int index = 0; index < entries.Count; index++)
        {
            if (entries[index].Kind == LogEntryKind.RaiseVersion && version.Raise(entries[index].VersionBefore, entries[index].Version))
            {
                onRaised();
            }

            if (entries[index].Kind == LogEntryKind.RingChange)
            {
                var join = RingChange.Decode(entries[index].Arguments.Span);
                VersionOf(join.Ring.Group).Raise(before: 0, join.Version);
            }

            if (entries[index].Kind == LogEntryKind.Command)
            {
                LogEntry entry = entries[index];
                string method = TransactionWorkload.Owns(entry.Key) ? WitnessLog.SessionOnly : SimulatedCalls.NameOf(entry.Method);
                long argument = entry.Arguments.Length >= sizeof(long) ? BinaryPrimitives.ReadInt64LittleEndian(entry.Arguments.Span[^sizeof(long)..]) : 0;
                _commands.Add(new WitnessEntry(
                    group,
                    batch.First.Value + index,
                    entry.CommandId,
                    entry.Key,
                    method,
                    argument,
                    now,
                    logTime,
                    decoded.Header.SessionExpiry,
                    entry.AnsweredUpTo,
                    version.Of(decoded.Header.MachineVersion))
                {
                    Releases = ReleasesOf(entry),
                });
            }
        }
    }

    private VersionModel VersionOf(int group) => _versions.GetValueOrDefault(group) ?? (_versions[group] = new VersionModel());

    private static SessionRelease[]? ReleasesOf(in LogEntry entry) => CallPurposes.Of(entry.Method, entry.Arguments.Span) == CallPurpose.Release
        ? [.. ((ReleaseResults)SystemCommands.Decode(entry.Arguments.Span)).Releases]
        : null;
}
