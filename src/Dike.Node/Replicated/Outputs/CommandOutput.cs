using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// All that successful commands leave behind besides their states and results. A command commits it at once, a transaction keeps it until
/// its decision, and a rehearsal only compares it.
/// </summary>
/// <param name="Forgotten">The keys whose earlier timers go.</param>
/// <param name="Timers">The timers that were set.</param>
/// <param name="Answers">The answers to tickets. The slot of a result is that of its ticket.</param>
internal sealed record CommandOutput(
    ImmutableArray<string> Forgotten, ImmutableArray<PendingTimer> Timers, ImmutableArray<(CommandId CommandId, StoredResult Result)> Answers)
{
    public static CommandOutput None { get; } = new([], [], []);

    /// <summary>Messages, effects, events and cancellations, in their order. <see cref="Write"/> leaves them out.</summary>
    public ImmutableArray<OutboxDraft> Drafts { get; init; } = [];

    /// <param name="context">The command's context, if it has used one.</param>
    /// <param name="scope">The machine's scope. Only the timers of a key go with its state.</param>
    /// <param name="at">Where in the log it ran.</param>
    /// <param name="firstTimer">How many timers earlier commands of the slot have set.</param>
    public static CommandOutput Of(CommandContext? context, StateScope scope, in ApplyContext at, int firstTimer = 0) =>
        context is null or { IsForgotten: false, Timers.Count: 0, Completions.Count: 0, Requests.Count: 0, DeadLetters.Count: 0 }
            ? None
            : Collect(context, context.IsForgotten && scope == StateScope.Key, at, firstTimer);

    /// <summary>What a command that deletes its key would leave if the key stayed.</summary>
    public static CommandOutput WithoutDeletion(CommandContext context, in ApplyContext at) =>
        Collect(context, dropsTimers: false, at, firstTimer: 0);

    /// <summary>Reads what <see cref="Write"/> wrote.</summary>
    /// <exception cref="InvalidFrameException">The bytes are no output.</exception>
    public static CommandOutput Read(ref WireReader reader, ImmutableArray<string> forgotten)
    {
        var timers = new PendingTimer[reader.Count(3 * sizeof(long))];
        for (int index = 0; index < timers.Length; index++)
        {
            timers[index] = TimerCodec.Read(ref reader);
        }

        var answers = new (CommandId, StoredResult)[reader.Count(3 * sizeof(long))];
        for (int index = 0; index < answers.Length; index++)
        {
            answers[index] = (ResultCodec.ReadCommandId(ref reader), ResultCodec.ReadAnswer(ref reader));
        }

        return new CommandOutput(forgotten, [.. timers], [.. answers]);
    }

    /// <summary>Leaves out <see cref="Forgotten"/>, which a prepared transaction stores as a flag of each key, and the origins of timers.</summary>
    public void Write(WireWriter writer)
    {
        writer.Int32(Timers.Length);
        foreach (PendingTimer timer in Timers)
        {
            TimerCodec.Write(writer, timer);
        }

        writer.Int32(Answers.Length);
        foreach ((CommandId commandId, StoredResult result) in Answers)
        {
            ResultCodec.WriteCommandId(writer, commandId);
            ResultCodec.WriteAnswer(writer, result);
        }
    }

    /// <summary>The output of this command followed by another.</summary>
    public CommandOutput Then(CommandOutput next, CallEquality calls) => ReferenceEquals(next, None) ? this : new(
        [.. Forgotten.Union(next.Forgotten)],
        [.. Timers.Where(timer => !next.Forgotten.Contains(timer.Key) && !next.Drafts.Any(draft => draft.Cancels(timer, calls))), .. next.Timers],
        [.. Answers, .. next.Answers])
    {
        Drafts = [.. Drafts.Select(draft => next.Forgotten.Contains(draft.Item.Key) ? draft.Forgotten() : draft), .. next.Drafts],
    };

    public bool IsSameAs(CommandOutput other) =>
        Forgotten.SequenceEqual(other.Forgotten) && Payloads.Encode(WriteAll).Span.SequenceEqual(Payloads.Encode(other.WriteAll).Span);

    /// <summary>Tells the node's log of the dead letters that it leaves.</summary>
    public void ReportDeadLetters(MachineContract contract, List<FailedWork> failed)
    {
        foreach (OutboxDraft draft in Drafts)
        {
            if (draft.Item is { Failure: { } reason } letter)
            {
                failed.Add(new FailedWork($"{contract.Name}.{contract.Find(letter.Method)?.Name}", letter.Key, reason));
            }
        }
    }

    // A separate method, or every command would allocate the closure.
    private static CommandOutput Collect(CommandContext context, bool dropsTimers, ApplyContext at, int firstTimer)
    {
        var origins = new WorkOrigins(context);
        return new(
            dropsTimers ? [context.Key] : [],
            dropsTimers ? [] : [.. context.Timers.Select(TimerOf)],
            [.. context.Completions.Select(completion => (completion.CommandId, StoredResult.Of(completion)))])
        {
            Drafts =
            [
                .. context.Requests.Select(request => OutboxDraft.Of(request, context, dropsTimers, origins.Of(request))),
                .. context.DeadLetters.Select(letter => OutboxDraft.OfDeadLetter(letter.Command, letter.Reason, context)),
            ],
        };

        PendingTimer TimerOf(TimerRequest timer, int index) => PendingTimer.Of(timer, context.Key, at, firstTimer + index, origins.Of(timer));
    }

    private void WriteAll(WireWriter writer)
    {
        Write(writer);
        writer.List(Drafts, draft => draft.Write(writer));
    }
}
