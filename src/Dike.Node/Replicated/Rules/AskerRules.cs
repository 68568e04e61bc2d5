namespace Dike.Node.Replicated;

/// <summary>Ends the wait for a reply. The first reply, timeout or discard replaces it with a result, and later ones find nothing.</summary>
internal static class AskerRules
{
    // These are applied, and reach the state. Another release must have the same.
    private const int MostTimeoutsAtOnce = 1_024;
    private const string Late = "No reply came in time. The command may have been applied, or may be applied later.";
    private const string Discarded = "An operator has discarded the request. The command may have been applied, or may be applied later.";
    private const string NoValue = "The command was applied, but the reply has no value that this build can read. ";

    public static void Receive(Letter reply, ulong outbox, RecordTable tables)
    {
        AskNote ask = reply.Ask!;
        if (tables.Outbox.FindWait(ask.Id) is not { } wait)
        {
            return;
        }

        wait = wait with { Source = (outbox, reply.Sequence) };
        if (reply.Step.Method == wait.Method)
        {
            End(wait, reply.Step.Arguments, tables.Outbox);
        }
        else if (ask.Outcome == AskOutcome.Succeeded && ReplyLayout.Of(tables.Contract, wait.Method)!.Value is not null)
        {
            End(wait, new AskResult(ask.Id, AskOutcome.Failed, Error: (NoValue + ask.Error).TrimEnd()), tables);
        }
        else
        {
            End(wait, new AskResult(ask.Id, ask.Outcome!.Value, ask.Outcome == AskOutcome.Rejected ? ask.Code : null, ask.Error), tables);
        }
    }

    /// <returns>How many waits have timed out.</returns>
    public static int TimeOut(RecordTable tables, long logTime)
    {
        ItemList waits = tables.Outbox.Waits;
        int count = 0;
        for (; count < MostTimeoutsAtOnce && !tables.IsClosed && waits.Index?.Next is { } next && next.Due <= logTime; count++)
        {
            OutboxItem wait = waits.Find(next.Sequence)!;
            End(wait, new AskResult(wait.EffectId, AskOutcome.TimedOut, Error: Late), tables);
        }

        return count;
    }

    /// <summary>A request that is still in the outbox may have arrived, because its acknowledgement comes later.</summary>
    public static void Discard(Guid id, RecordTable tables) => Fail(new AskResult(id, AskOutcome.Failed, Error: Discarded), tables);

    /// <summary>Ends the wait, if it is still there, without a reply.</summary>
    public static void Fail(AskResult result, RecordTable tables)
    {
        if (tables.Outbox.FindWait(result.Id) is { } wait)
        {
            End(wait, result, tables);
        }
    }

    private static void End(OutboxItem wait, AskResult result, RecordTable tables) =>
        End(wait, ReplyLayout.Of(tables.Contract, wait.Method)!.Encode(result, []), tables.Outbox);

    private static void End(OutboxItem wait, ReadOnlyMemory<byte> arguments, OutboxTable table)
    {
        table.Remove(wait.Sequence);
        table.Append(wait with { Kind = WorkKind.Result, Arguments = arguments, Ask = null });
    }
}
