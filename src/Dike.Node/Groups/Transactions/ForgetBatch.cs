using Dike.Node.Replicated;

namespace Dike.Node.Groups.Transactions;

/// <summary>Gathers finished transactions. No caller waits for them to be forgotten, so many share an entry, and that shares a round.</summary>
internal sealed class ForgetBatch
{
    private const int WorthwhileCount = 16;
    private const int WorthwhileMs = 100;
    private const int MaxCount = 256;
    private const int MaxMs = 200;

    private readonly List<CommitDrive> _drives = [];
    private long _sinceMs;

    /// <summary>Until this time, something does wait.</summary>
    public long UrgentUntilMs { get; set; }

    public void Add(CommitDrive drive, long nowMs)
    {
        if (!drive.IsListed)
        {
            (drive.IsListed, _sinceMs) = (true, _drives.Count == 0 ? nowMs : _sinceMs);
            _drives.Add(drive);
        }
    }

    /// <param name="sharesRound">Whether the turn proposes other entries.</param>
    /// <param name="nowMs">The time.</param>
    /// <param name="proposing">Takes the drives of the entry.</param>
    public ForgetAll? TakeDue(bool sharesRound, long nowMs, List<Drive> proposing)
    {
        (int count, int ms) = nowMs < UrgentUntilMs ? (1, 0) : sharesRound ? (WorthwhileCount, WorthwhileMs) : (MaxCount, MaxMs);
        if (_drives.Count == 0 || (_drives.Count < count && nowMs - _sinceMs < ms))
        {
            return null;
        }

        var entry = new ForgetAll([.. _drives.Select(drive => drive.Transaction.Id)]);
        proposing.AddRange(_drives);
        Clear();
        return entry;
    }

    public void Clear()
    {
        _drives.ForEach(static drive => drive.IsListed = false);
        _drives.Clear();
    }
}
