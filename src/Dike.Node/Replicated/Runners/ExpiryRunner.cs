using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Expires a key in the slot of a command that is about to run on it, so that late timers cannot let the command revive it.
/// The expiry runs like a transaction of one command: it forgets the key, or leaves no trace.
/// </summary>
internal static class ExpiryRunner
{
    /// <summary>Expires the keys of this group's part of a transaction.</summary>
    public static void ExpireKeysOf(TransactionMessage message, Holder holder, in SystemContext context)
    {
        if (context.AppliedRing.Expiry is not null)
        {
            foreach ((int index, TransactionStep step) in message.OwnSteps.Index())
            {
                Expire(step.Key, holder, context, index);
            }
        }
    }

    /// <param name="key">The key.</param>
    /// <param name="holder">Who runs the delegates of the last command's reply.</param>
    /// <param name="context">The place in the log.</param>
    /// <param name="ordinal">Tells the expiries of one slot apart.</param>
    public static void Expire(string key, Holder holder, in SystemContext context, int ordinal = 0)
    {
        AppliedRing applier = context.AppliedRing;
        Slot slot = context.At.Slot;
        if (applier.Expiry is not { } expiry || applier.Tables.Level < FeatureLevels.PromptExpiry || applier.IsClosed
            || applier.Skipped.Contains(slot) || !expiry.IsExpired(key, applier.LogTime))
        {
            return;
        }

        applier.Log.Allocation.LastExpiry = slot;

        // The slot's own commands count their steps from 0, and must draw other ids and random numbers.
        var id = new CommandId(0, (ulong)applier.Description.Group.Value, (ulong)slot.Value);
        if (applier.TransactionRunner.TryRunAlone(expiry.LastStepOf(key), -1 - ordinal, id, holder, context))
        {
            Invariant.Require(!applier.States.Contains(key) && !applier.Timers.Of(key).Any(), $"key '{key}' outlives its expiry at slot {slot}");
        }
    }
}
