using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>
/// Guesses which keys several transactions want at once. An attempt must not lock those, so it is refused before the log, and its coordinator
/// delegates the commit to this group. A wrong guess costs only time.
/// </summary>
internal sealed class BusyKeys(Applier applier, PendingCommands commands)
{
    /// <summary>A key stays busy for this long after a conflict, because transactions that queue elsewhere arrive here one by one.</summary>
    private const int BusyMs = 1_000;

    /// <summary>A pause of this length ends that earlier.</summary>
    private const int IdleMs = 50;

    private readonly Dictionary<string, Use> _uses = new(StringComparer.Ordinal);
    private readonly Queue<string> _places = new();

    /// <summary>Notes the keys of a part that a call brings, and tells whether one of them is busy.</summary>
    public bool Note(TransactionMessage part, CommandId call, long nowMs)
    {
        Sweep(2 * part.OwnSteps.Length, nowMs);
        bool isBusy = false;
        foreach (TransactionStep step in part.OwnSteps)
        {
            string place = applier.Transactions.PlaceOf(step.Key);
            if (!_uses.TryGetValue(place, out Use last))
            {
                _places.Enqueue(place);
            }

            long untilMs = (last.Call != call && commands.Contains(last.Call)) || IsHeld(place) ? nowMs + BusyMs
                : nowMs - last.AtMs <= IdleMs ? last.BusyUntilMs
                : 0;
            _uses[place] = new Use(call, nowMs, untilMs);
            isBusy |= nowMs < untilMs;
        }

        return isBusy;
    }

    /// <summary>A lock does not count if its Finish is in the log already, as when one caller sends transactions in a row.</summary>
    private bool IsHeld(string place) => applier.Transactions.HolderOf(place) is { } holder && !commands.Contains(Sessionless.IdOfFinish(holder.Id));

    private void Sweep(int steps, long nowMs)
    {
        for (; steps > 0 && _places.TryDequeue(out string? place); steps--)
        {
            Use last = _uses[place];
            if (commands.Contains(last.Call) || (nowMs < last.BusyUntilMs && nowMs - last.AtMs <= IdleMs))
            {
                _places.Enqueue(place);
            }
            else
            {
                _uses.Remove(place);
            }
        }
    }

    private readonly record struct Use(CommandId Call, long AtMs, long BusyUntilMs);
}
