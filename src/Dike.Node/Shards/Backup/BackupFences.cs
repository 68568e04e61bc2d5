using Dike.Backup;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards.Backup;

/// <summary>The groups that begin no two-phase commit and take no message for now. Clients retry by themselves, and every fence expires.</summary>
internal sealed class BackupFences
{
    private const long LongestMs = 10_000;

    private readonly Dictionary<int, (ulong Backup, long UntilMs)> _fences = [];

    /// <summary>Whether the group coordinates no transaction, and has none in its queue.</summary>
    public static bool IsDrained(TransactionTable table) => !table.Prepared.Any(transaction => transaction.IsCoordinatedHere)
        && !table.Waiters.Any(waiter => waiter.Message is BeginTransaction { Parts.Length: > 1 });

    /// <summary>Whether the group has no transaction that could reach a chosen ring during the captures.</summary>
    public static bool IsDrained(TransactionTable table, FenceScope? scope) => scope switch
    {
        null => IsDrained(table),
        { AsParticipant: true } => table.Prepared.All(transaction => transaction.IsDecidedHere),

        // A committed one may wait for a stuck ring forever. Its participants in the chosen rings are asked next.
        _ => !table.Prepared.Where(transaction => transaction.Effects is not null).SelectMany(transaction => transaction.Others)
            .Concat(table.Waiters.Select(waiter => waiter.Message).OfType<BeginTransaction>().SelectMany(begin => begin.Parts.Skip(1)))
            .Any(part => scope.Rings.Contains(part.Address.Ring)),
    };

    /// <summary>The last slot at which a transaction began that a capture could split. A backup is atomic if that is before its fence.</summary>
    public static long LastBegun(TransactionTable table, FenceScope? scope)
    {
        bool isCoordinator = scope is not { AsParticipant: true };
        long last = isCoordinator ? table.LastCoordinated : table.LastParticipated;
        Invariant.Require(
            table.Prepared.All(one => one.Local is not null || one.IsCoordinatedHere != isCoordinator || one.Slot.Value <= last),
            $"a transaction is open that began after slot {last}, and the fence would miss it");
        return last;
    }

    public void Raise(BackupCall call, long nowMs) => _fences[call.Group] = (call.Id, nowMs + Math.Min(call.Number, LongestMs));

    public bool Holds(int group, long nowMs) => _fences.TryGetValue(group, out (ulong Backup, long UntilMs) fence) && nowMs < fence.UntilMs;

    public void Lift(ulong backup, int group)
    {
        if (_fences.GetValueOrDefault(group).Backup == backup)
        {
            _fences.Remove(group);
        }
    }

    public void LiftAll(ulong backup) => Array.ForEach([.. _fences.Keys], group => Lift(backup, group));

    /// <summary>Why a call must come again later, or null.</summary>
    public string? Refuse(Call call, SystemCommand? command, long nowMs) => command switch
    {
        Delivery when call.Purpose == CallPurpose.Messages && Holds(call.Group, nowMs) => "a backup holds messages back for a moment",
        BeginTransaction { Parts.Length: > 1 } when Holds(call.Group, nowMs) => "a backup holds new transactions back for a moment",
        _ => null,
    };
}
