using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>
/// Guesses which keys several transactions want at once. An attempt must not lock those, so it is refused before the log, and its coordinator
/// delegates the commit to this group. A wrong guess costs only time.
/// </summary>
internal sealed class BusyKeys(AppliedRing applier, PendingCommands commands)
{
    /// <summary>After so many conflicts a key is hot. It then counts as busy between them too.</summary>
    private const int HotConflicts = 8;

    /// <summary>Conflicts count for this long after the last, because transactions that queue elsewhere arrive here one by one.</summary>
    private const int MemoryMs = 1_000;

    /// <summary>A pause of this length ends that earlier.</summary>
    private const int IdleMs = 50;

    private readonly Dictionary<string, Use> _uses = new(StringComparer.Ordinal);
    private readonly Queue<string> _places = new();

    /// <summary>Notes the keys of a part that a call brings.</summary>
    /// <returns>Null unless one of them is busy.</returns>
    public BusyVote? Note(TransactionMessage part, CommandId call, long nowMs)
    {
        Sweep(2 * part.OwnSteps.Length, nowMs);
        (bool isBusy, bool isHot) = (false, false);
        foreach (TransactionStep step in part.OwnSteps)
        {
            string place = applier.Transactions.PlaceOf(step.Key);
            if (!_uses.TryGetValue(place, out Use last))
            {
                _places.Enqueue(place);
            }

            bool conflicts = (last.Call != call && commands.Contains(last.Call)) || IsHeld(place);
            Use use = _uses[place] = conflicts
                ? new Use(call, nowMs, Math.Min(last.Conflicts + 1, HotConflicts), nowMs)
                : new Use(call, nowMs, last.ConflictsAt(nowMs), last.ConflictAtMs);
            (isBusy, isHot) = (isBusy || conflicts, isHot || use.Conflicts == HotConflicts);
        }

        return isBusy || isHot ? new BusyVote(applier.Description.Group.Value, isHot) : null;
    }

    public bool IsHot(TransactionMessage part) =>
        part.OwnSteps.Any(step => _uses.GetValueOrDefault(applier.Transactions.PlaceOf(step.Key)).Conflicts == HotConflicts);

    /// <summary>A lock does not count if its Finish is in the log already, as when one caller sends transactions in a row.</summary>
    private bool IsHeld(string place) => applier.Transactions.HolderOf(place) is { } holder && !commands.Contains(Sessionless.IdOfFinish(holder.Id));

    private void Sweep(int steps, long nowMs)
    {
        for (; steps > 0 && _places.TryDequeue(out string? place); steps--)
        {
            Use last = _uses[place];
            if (commands.Contains(last.Call) || last.ConflictsAt(nowMs) > 0)
            {
                _places.Enqueue(place);
            }
            else
            {
                _uses.Remove(place);
            }
        }
    }

    private readonly record struct Use(CommandId Call, long AtMs, int Conflicts, long ConflictAtMs)
    {
        public int ConflictsAt(long nowMs) => nowMs - AtMs <= IdleMs && nowMs - ConflictAtMs <= MemoryMs ? Conflicts : 0;
    }
}
