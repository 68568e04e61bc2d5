using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Finds a transaction that a replay could tear. Other groups have acted on this group's first votes and decisions, so the replay must repeat
/// them. Later log entries show what they were; where none does, only a part that is still prepared is safe. Pure.
/// </summary>
/// <param name="table">The transactions of the replay.</param>
/// <param name="since">The first slot at which the replay may differ.</param>
internal sealed class TransactionAudit(TransactionTable table, Slot since)
{
    private readonly SortedDictionary<TransactionId, (string Name, bool Decides)> _open = [];
    private readonly List<(CommandId Id, string Name)> _delegated = [];
    private readonly HashSet<TransactionId> _decided = [];
    private readonly Dictionary<long, string> _names = [];
    private string? _torn;

    /// <summary>Takes a message before it is applied, or one that waits for its keys.</summary>
    public void Note(SystemCommand? message, CommandId id, Slot slot, string name)
    {
        switch (message)
        {
            case PreparePart part when !table.HasSeen(part.Id):
                _open.TryAdd(part.Id, (name, part.RunsLast));
                break;
            case BeginTransaction { Plan: GatheredVotes { Result.Status: CallStatus.Done } votes } when slot < since || !table.HasSeen(votes.Attempt):
                _open.TryAdd(votes.Attempt, (name, Decides: true));
                break;
            case BeginTransaction { Plan: Delegation }:
                _delegated.Add((id, name));
                _names[slot.Value] = name;
                break;
            case BeginTransaction:
                _names[slot.Value] = name;
                break;
            case FinishPart finish:
                Settle(finish.Id, finish.IsCommitted);
                break;
            case ForgetTransaction forget:
                Settle(forget.Id, wasCommitted: true);
                break;
            case ForgetAll all:
                Array.ForEach([.. all.Ids], one => Settle(one, wasCommitted: true));
                break;
            case DecideTransaction decision:
                Decide(decision.Id, wasCommitted: decision.Result.Status == CallStatus.Done);
                break;
            case RestartTransaction restart:
                Decide(restart.Id, wasCommitted: false);
                break;
        }
    }

    /// <summary>The name of such a transaction, or null. Call it at the end of the log.</summary>
    public string? FindTorn() => _torn
        ?? _open.Where(part => part.Value.Decides || table.Find(part.Key) is null).Select(part => part.Value.Name).FirstOrDefault()
        ?? _delegated.Select(begin => begin.Name).FirstOrDefault();

    /// <summary>A part is in the table if it has succeeded. One that decides has committed by then, and no abort takes that back.</summary>
    private void Settle(TransactionId id, bool wasCommitted)
    {
        bool hasSucceeded = table.Find(id) is not null;
        if (_open.Remove(id, out (string Name, bool Decides) part) && (wasCommitted ? !hasSucceeded : hasSucceeded && part.Decides))
        {
            _torn ??= part.Name;
        }
    }

    /// <summary>Only a coordinator's first decision counts.</summary>
    private void Decide(TransactionId id, bool wasCommitted)
    {
        if (id.Slot < since.Value || !_decided.Add(id))
        {
            return;
        }

        if (table.Find(id) is { } prepared)
        {
            _delegated.RemoveAll(begin => begin.Id == prepared.CommandId);
        }
        else if (wasCommitted)
        {
            _torn ??= _names.GetValueOrDefault(id.Slot) ?? $"the transaction {id}";
        }
    }
}
