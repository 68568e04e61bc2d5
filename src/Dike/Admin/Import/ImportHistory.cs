using System.Globalization;
using Dike.Client;
using Dike.Wire;

namespace Dike.Import;

/// <summary>
/// Notices that a partition may have lost rows which a journal lists as applied. It keeps beside the journal where each partition's log was,
/// and compares as a watch does; see <see cref="LogHistory"/>. The file has a line for each partition: number, slot, history.
/// </summary>
internal sealed class ImportHistory(ImportTarget target, RingRoute ring, int[] partitions, string path, CancellationToken cancellationToken)
{
    /// <summary>In place of a slot: rows were sent after the history was read.</summary>
    private const string Open = "open";

    /// <summary>In place of a slot: the loss was noticed, and every later run reports it too.</summary>
    private const string Lost = "lost";

    private readonly SortedDictionary<int, (string Slot, string Code)> _marks = Read(path, ring);

    public HashSet<int> LostPartitions => [.. _marks.Where(mark => mark.Value.Slot == Lost).Select(mark => mark.Key)];

    /// <summary>Compares each partition's log with its mark, and then moves the mark.</summary>
    /// <param name="sendsRows">Whether rows follow, so that the new marks do not cover them.</param>
    public async Task UpdateAsync(bool sendsRows)
    {
        CallResult?[] answers = await target.Tools.ForEachAsync(partitions, TryAskAsync).ConfigureAwait(false);
        foreach ((int partition, CallResult? answer) in partitions.Zip(answers))
        {
            (string slot, string code) = _marks.GetValueOrDefault(partition, (Open, ""));
            if (slot == Lost || (answer is not null && GoesBack(slot, code, answer)))
            {
                _marks[partition] = (Lost, answer?.Code ?? code);
            }
            else if (answer is not null)
            {
                _marks[partition] = (sendsRows ? Open : answer.Slot.ToString(CultureInfo.InvariantCulture), answer.Code);
            }
            else if (sendsRows)
            {
                _marks[partition] = (Open, code);
            }
        }

        Save();
    }

    private static SortedDictionary<int, (string Slot, string Code)> Read(string path, RingRoute ring)
    {
        SortedDictionary<int, (string, string)> marks = [];
        foreach (string line in File.Exists(path) ? File.ReadAllLines(path) : [])
        {
            if (line.Split(' ') is [var number, var slot, var code] && int.TryParse(number, CultureInfo.InvariantCulture, out int partition))
            {
                foreach (int now in PartitionsOf(code, ring).DefaultIfEmpty(partition))
                {
                    marks[now] = (slot, code);
                }
            }
        }

        return marks;
    }

    /// <summary>The partitions that have the keys of a mark's group, which a split may have made several.</summary>
    private static IEnumerable<int> PartitionsOf(string code, RingRoute ring)
    {
        try
        {
            return ring.Earlier.IsEmpty || code.Length == 0 ? [] : ring.PartitionsOf(LogHistory.GroupOf(code));
        }
        catch (Exception error) when (error is FormatException or InvalidFrameException)
        {
            return [];
        }
    }

    private bool GoesBack(string slot, string code, CallResult answer)
    {
        // The rows after an open mark may be at any slot up to the answer's.
        long seen = long.TryParse(slot, CultureInfo.InvariantCulture, out long known) ? known : answer.Slot;
        try
        {
            return LogHistory.GoesBack(answer with { Slot = seen, Code = code }, answer, ring);
        }
        catch (Exception error) when (error is FormatException or InvalidFrameException)
        {
            // A damaged mark proves nothing.
            return false;
        }
    }

    private void Save()
    {
        File.WriteAllLines(path + ".new", _marks.Select(mark => FormattableString.Invariant($"{mark.Key} {mark.Value.Slot} {mark.Value.Code}")));
        File.Move(path + ".new", path, overwrite: true);
    }

    /// <summary>The first poll of a watch is answered at once, with the log's history. Null if the partition does not tell this caller.</summary>
    private async Task<CallResult?> TryAskAsync(int partition)
    {
        var method = new MethodContract(0, "Count", IsQuery: true, Consistency.Linearizable, "");
        var request = new KeyedRequest(ring.Name, ring.Machine, method, method.Consistency, "*", default, null)
        {
            Aim = new Aim(new Scan(ScanKind.Count, Prefix: "*"), partition, null) { Ring = ring },
            Extras = new CallExtras { Poll = new Poll("", 0) },
            Timeout = target.Request.Timeout,
        };
        try
        {
            return await target.Tools.CallAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException)
        {
            return null;
        }
    }
}
