using System.Buffers;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Groups.Timers;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Divergence;

/// <summary>
/// What the log of a replica had come to when its node was stopped. The next start applies that log again, and must come to the same: a changed handler would otherwise change the past, and no
/// other replica would object once all have the new build, or if there is none.
/// </summary>
/// <param name="Slot">The last applied slot.</param>
/// <param name="LogTime">The log time there. With another one it is another log, as after a recovery.</param>
/// <param name="Skips">How many slots up to there were skipped. A later skip changes the past on purpose.</param>
/// <param name="Hash">Of the timers and the states of all keys. Not of results: their types may change while no caller waits for one.</param>
internal sealed record ReplayCheck(Slot Slot, long LogTime, int Skips, UInt128 Hash)
{
    /// <summary>The name of the document that keeps those of a node.</summary>
    public const string DocumentName = "replay";

    /// <summary>How much a node exports when it stops, about a second's work: supervisors kill who takes long.</summary>
    public const long MostBytes = 128 << 20;

    /// <summary>Exports all states of a group.</summary>
    /// <param name="applier">The group.</param>
    /// <param name="budget">How many bytes may still be exported; less afterwards.</param>
    /// <returns>Null if those are too few, or a state cannot be written.</returns>
    public static ReplayCheck? Of(Applier applier, ref long budget)
    {
        var hash = new StateHash();
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        hash.Section(applier.Timers.Count);
        foreach (PendingTimer timer in applier.Timers.All)
        {
            TimerCodec.Write(writer, timer);
            budget -= Flush();
        }

        foreach (string key in applier.States.Keys)
        {
            if (budget < 0 || !applier.States.TryExport(applier.States.Find(key)!, out ReadOnlySpan<byte> state, out _))
            {
                return null;
            }

            writer.String(key);
            writer.Int32(state.Length);
            budget -= Flush() + state.Length;
            hash.Item(state);
        }

        return new ReplayCheck(applier.Applied, applier.LogTime, applier.Skipped.Through(applier.Applied).Count, hash.End());

        int Flush()
        {
            int bytes = output.WrittenCount;
            hash.Item(output.WrittenSpan);
            output.ResetWrittenCount();
            return bytes;
        }
    }

    /// <summary>Why a replica that has applied its log again through <see cref="Slot"/> must not go on, or null.</summary>
    public string? Judge(Applier applier)
    {
        Invariant.Require(applier.Applied == Slot, $"applied {applier.Applied}, checked {Slot}");
        long unlimited = long.MaxValue;
        bool isOtherPast = applier.LogTime != LogTime || applier.Skipped.Overdue is not null || applier.Skipped.Through(Slot).Count != Skips;
        return isOtherPast || Of(applier, ref unlimited) == this
            ? null
            : $"With this build the log of {applier.Contract.Name} comes to another state at slot {Slot} than it did before the node was stopped: a command or an initial value has changed, or is not deterministic. "
                + "Nothing is lost. Start the earlier build, and keep the old behaviour for the old commands: raise the machine's Version and ask context.Version. "
                + $"If they are to count as this build runs them, stop all nodes and delete '{DocumentName}.dike' from their directories.";
    }
}
