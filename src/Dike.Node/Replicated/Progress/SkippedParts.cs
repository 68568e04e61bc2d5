using System.IO.Hashing;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The parts of transactions that were skipped lately, which a leader keeps out of its log. They are known by their commands, because a
/// coordinator gives each attempt a new id, and a retry under an idempotency key has a new command id too. Not replicated.
/// </summary>
internal sealed class SkippedParts
{
    /// <summary>Far longer than the pause between retries. It ends because the same commands may succeed on a later state.</summary>
    private const int Minutes = 5;

    private const long Undecided = long.MaxValue;

    private readonly List<(Slot Slot, UInt128 Print, long Until)> _parts = [];

    public static UInt128 PrintOf(PreparePart part) =>
        XxHash128.HashToUInt128(Payloads.Encode(writer => TransactionStep.WriteAll(writer, part.Steps)).Span);

    public void Add(Slot slot, PreparePart part)
    {
        _parts.RemoveAll(one => one.Slot == slot);
        _parts.Add((slot, PrintOf(part), Undecided));
    }

    /// <summary>The time counts from the operator's order, which may come hours after the slot.</summary>
    public void Decided(Slot slot, long logTime)
    {
        _parts.RemoveAll(one => one.Until <= logTime);
        if (_parts.FindIndex(one => one.Slot == slot) is >= 0 and int index)
        {
            _parts[index] = _parts[index] with { Until = logTime + (Minutes * TimeSpan.TicksPerMinute) };
        }
    }

    /// <summary>A snapshot may cover the order, and then their time would never start.</summary>
    public void ForgetUndecided() => _parts.RemoveAll(one => one.Until == Undecided);

    /// <returns>The vote for a part that repeats a skipped one, or null.</returns>
    public StoredResult? Refuse(PreparePart part, long time)
    {
        foreach ((Slot slot, UInt128 print, long until) in _parts)
        {
            if (time < until && print == PrintOf(part))
            {
                return StoredResult.Rejected(
                    slot,
                    SkippedSlots.Code,
                    $"The same commands were skipped at slot {slot}, so transactions with them are refused for {Minutes} minutes.");
            }
        }

        return null;
    }
}
