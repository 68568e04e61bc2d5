using System.Globalization;
using Dike.Compatibility;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>Counts, for each ring of a backup, what would run or expire as soon as it is restored.</summary>
internal sealed class RestoreSurvey
{
    /// <summary>Clients need time to come back after a restore, so a key that expires within this time counts too.</summary>
    public const int ExpiryMinutes = 5;

    private readonly long _now;
    private readonly ItemJoiner _work = new(skipsStates: true);
    private readonly Dictionary<string, Counts> _byRing;
    private readonly Dictionary<int, Counts> _byGroup;
    private readonly Dictionary<int, uint> _expiryCommands = [];

    public RestoreSurvey(BackupManifest manifest, long now)
    {
        _now = now;
        _byRing = manifest.Rings.ToDictionary(ring => ring.Name, _ => new Counts(), StringComparer.Ordinal);
        _byGroup = manifest.RingsByGroup().ToDictionary(pair => pair.Key, pair => _byRing[pair.Value]);
        foreach ((_, MachineSchema schema, PartitionSummary[] partitions) in manifest.Writers())
        {
            if (schema.Sheet.Find(LineKind.Command, GeneratedCommands.Expire) is { } line
                && uint.TryParse(line.Fields[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out uint tag))
            {
                Array.ForEach(partitions, partition => _expiryCommands[partition.Group] = tag);
            }
        }
    }

    public Counts Of(string ring) => _byRing[ring];

    /// <summary>Counts the timers and outbox items of a page.</summary>
    public void AddWork(ReadOnlyMemory<byte> page)
    {
        ItemJoiner.Receiver count = CountWork;
        foreach (BackupChunk chunk in BackupChunk.AllOf(page))
        {
            _work.Add(chunk, count);
        }
    }

    /// <summary>Takes <see cref="PageEditor.RejectedLetters"/>.</summary>
    public void AddDeleted(IEnumerable<(int Group, WorkItem Letter)> rejected)
    {
        foreach ((int group, WorkItem letter) in rejected)
        {
            _byGroup[group].RejectedLetters.Add(letter);
        }
    }

    /// <summary>Reads the backup once more, because only the nodes know how long their build lets a key be idle.</summary>
    /// <param name="reader">The backup, before its first page.</param>
    /// <param name="idle">Finds the idle times.</param>
    /// <param name="periods">The period in ticks, for each group whose keys expire.</param>
    /// <param name="now">The time of this count, which replaces an earlier one.</param>
    public Task CountIdleKeysAsync(BackupReader reader, IdleTimes idle, Dictionary<int, long> periods, long now)
    {
        foreach (Counts counts in _byRing.Values)
        {
            counts.IdleKeys = 0;
        }

        long horizon = now + (ExpiryMinutes * TimeSpan.TicksPerMinute);
        var states = new ItemJoiner(skipsStates: false);
        ItemJoiner.Receiver count = (group, item) =>
        {
            bool? isOverdue = idle.IsOverdue(group, item, periods[group], horizon);
            _byGroup[group].IdleKeys += isOverdue == false ? 0 : 1;
            _byGroup[group].HasUnreadTimes |= isOverdue is null;
        };
        return reader.ReadPagesAsync(TakeAsync, BackupStage.Verifying, progress: null);

        Task TakeAsync(ReadOnlyMemory<byte> page)
        {
            foreach (BackupChunk chunk in BackupChunk.AllOf(page).Where(one => periods.ContainsKey(one.Group)))
            {
                states.Add(chunk, count);
            }

            return Task.CompletedTask;
        }
    }

    private void CountWork(int group, Span<byte> item)
    {
        var reader = new WireReader(new WireReader(item).Span());
        var kind = (BackupItemKind)reader.Byte();
        _ = reader.Span();
        Counts counts = _byGroup[group];
        if (kind is BackupItemKind.Timer or BackupItemKind.TimerWithOrigin)
        {
            if (kind == BackupItemKind.TimerWithOrigin)
            {
                _ = reader.UInt128();
            }

            // A schedule has its due time inverted.
            long due = reader.Int64();
            bool isExpiry = _expiryCommands.TryGetValue(group, out uint expiry) && reader.UInt32() == expiry;
            counts.OverdueTimers += (due < 0 ? ~due : due) <= _now && !isExpiry ? 1 : 0;
        }
        else if (kind == BackupItemKind.Outbox && WorkItem.Read(ref reader) is { IsDeadLetter: false, IsWait: false } work)
        {
            counts.Effects += work.IsEffect ? 1 : 0;
            counts.Messages += work.IsEffect ? 0 : 1;
        }
    }

    /// <summary>The numbers of one ring.</summary>
    public sealed class Counts
    {
        /// <summary>Without those that expire keys.</summary>
        public long OverdueTimers { get; set; }

        /// <summary>With the results that have arrived and not run.</summary>
        public long Messages { get; set; }

        public long Effects { get; set; }

        /// <summary>The keys whose period has ended or is about to end, and those whose times cannot be read.</summary>
        public long IdleKeys { get; set; }

        public bool HasUnreadTimes { get; set; }

        /// <summary>The dead letters that erased keys have rejected, and that are left out with them.</summary>
        public List<WorkItem> RejectedLetters { get; } = [];
    }
}
