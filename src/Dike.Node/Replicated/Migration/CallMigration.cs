using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Dike.Client;
using Dike.Migration;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Carries the calls that another build has stored over to this one. Commands that have yet to run here are converted. Results do not know their
/// methods, so they are marked with their layout, and converted when a retry asks for them. Thread-safe and deterministic.
/// </summary>
internal sealed class CallMigration
{
    private const string Pending = "pending effect or message", Dead = "dead letter", Waiting = "waiting call";

    private static readonly ConditionalWeakTable<MachineType, ConcurrentDictionary<string, CallMigration?>> Plans = [];

    private readonly MachineCalls _stored;
    private readonly MachineContract _contract;
    private readonly MachineSchema _schema;
    private readonly Dictionary<string, ValueConverter?> _arguments;
    private readonly Dictionary<string, ValueConverter?> _results;
    private readonly ConcurrentDictionary<Signature, ValueConverter?> _messages = [];
    private readonly bool _changesResults;

    private CallMigration(MachineCalls stored, MachineType type)
    {
        (_stored, _contract) = (stored, type.Contract);
        _schema = type.Schema;
        _arguments = stored.Schema.Sheet.Commands.IntersectBy(type.Schema.Sheet.Commands.Select(line => line.Name), line => line.Name)
            .ToDictionary(line => line.Name, line => ValueConverter.ForArguments(stored.Schema, type.Schema, line.Name));
        Events = new EventMigration(stored, type);
        _results = _arguments.Keys.ToDictionary(method => method, method => ValueConverter.ForResult(stored.Schema, type.Schema, method));
        _changesResults = _results.Values.Any(converter => converter is not null);
    }

    public EventMigration Events { get; }

    private bool IsNeeded => _changesResults || _arguments.Values.Count(converter => converter is null) < _stored.Schema.Sheet.Commands.Count();

    /// <summary>Null if this build has every stored command and reads its bytes as they are.</summary>
    public static CallMigration? From(string storedSchema, MachineType type) => Plans.GetOrCreateValue(type).GetOrAdd(storedSchema, Plan, type);

    /// <returns>False if this build drops the timer.</returns>
    /// <exception cref="MigrationException">It cannot run on this build.</exception>
    public bool TryMigrate(ref PendingTimer timer)
    {
        bool isKept = !Drops(timer.Method);
        timer = isKept ? Convert(timer) : timer;
        return isKept;
    }

    /// <returns>False if this build drops the item.</returns>
    /// <exception cref="MigrationException">It cannot run on this build.</exception>
    public bool TryMigrate(ref OutboxItem item, OutboxTable outbox)
    {
        if (Drops(item, outbox))
        {
            return false;
        }

        item = Convert(item);
        RequireReceivable(item, outbox.Head);
        return true;
    }

    /// <summary>Converts the transactions, which must be in their stored form, like the layouts.</summary>
    /// <returns>The marks for the stored results.</returns>
    /// <exception cref="MigrationException">A pending call cannot run on this build. The table is unchanged.</exception>
    public LayoutMarks MigrateTransactions(TransactionTable table, LayoutTable layouts)
    {
        Waiter[] waiters = [.. table.Waiters.Select(Convert)];
        PreparedTransaction[] prepared = [.. table.Prepared.Select(Convert)];
        if (waiters.Length > 1 && waiters.Sum(waiter => (long)waiter.Arguments.Length) > TransactionTable.MostWaitingBytes)
        {
            throw new MigrationException($"Too many calls of {_contract.Name} wait for locks. Let the previous build finish their transactions.");
        }

        Array.ForEach([.. table.Waiters], table.Remove);
        bool allFit = waiters.All(table.TryAdd);
        Invariant.Require(allFit, $"{waiters.Length} converted waiters do not fit the queue");
        var marks = new LayoutMarks(layouts, _contract.Name, _stored.Schema.Text);
        foreach (PreparedTransaction transaction in prepared)
        {
            // The stored form leaves, because the table has counted the timers that the conversion has dropped.
            table.Remove(table.Find(transaction.Id)!);
            table.Add(WithOutput(
                transaction with { Layout = marks.Mark(transaction.Layout) },
                output => output with { Answers = [.. output.Answers.Select(answer => (answer.CommandId, marks.Mark(answer.Result)))] }));
        }

        return marks;
    }

    /// <summary>Converts an entry that was logged under the stored build. False if its command cannot run on this one.</summary>
    public bool TryConvert(in LogEntry entry, out LogEntry converted)
    {
        try
        {
            converted = entry.Kind switch
            {
                LogEntryKind.Command when entry.Method == TransactionPart.Tag && SystemCommands.Decode(entry.Arguments.Span) is Delivery batch =>
                    entry with { Arguments = (batch with { Letters = [.. batch.Letters.SelectMany(ConvertOrDrop)] }).Encode() },
                LogEntryKind.Command => entry with { Arguments = Convert(new(entry.Method, entry.Key, entry.Arguments), "logged call") },

                // A decision does not say which commands its values belong to.
                LogEntryKind.Leader when _changesResults
                    && SystemCommands.Decode(entry.Arguments.Span) is DecideTransaction { Result.Value.IsEmpty: false } decision =>
                    LogEntry.OfLeader(decision with { Result = decision.Result with { ValueLayout = LayoutTable.Lost } }, entry.Holder),
                _ => entry,
            };
            return true;
        }
        catch (Exception error) when (error is MigrationException or InvalidFrameException)
        {
            converted = entry;
            return false;
        }
    }

    private static CallMigration? Plan(string storedSchema, MachineType type) =>
        type.Contract.Sheet is not null && MachineCalls.Of(storedSchema, type.Contract.Name) is { } stored
        && new CallMigration(stored, type) is { IsNeeded: true } migration
            ? migration
            : null;

    private static PreparedTransaction WithOutput(PreparedTransaction transaction, Func<CommandOutput, CommandOutput> change) =>
        transaction.Effects is { } effects ? transaction with { Effects = effects with { Output = change(effects.Output) } } : transaction;

    /// <summary>Whether this build says that the pending calls of a stored method may go.</summary>
    private bool Drops(uint method) => _stored.Find(method) is { } known && _schema.Drops(known.Name);

    private bool Drops(OutboxItem item, OutboxTable outbox) => (item.Kind == WorkKind.FailedTimer && !outbox.KeepsTimers && !CanConvert(item))
        || (item.Kind == WorkKind.ParkedEvent && Events.Convert(item.Method, item.Key, item.Arguments) is null)
        || (Drops(item.Method) && (item.Ask is null || item.Kind == WorkKind.Wait)
            && (item.Kind != WorkKind.Message || outbox.Head.Signatures[item.SignatureId].Machine == _contract.Name));

    /// <summary>Below <see cref="FeatureLevels.KeptTimers"/>, a timer that has failed holds up no deploy.</summary>
    private bool CanConvert(OutboxItem timer)
    {
        try
        {
            Convert(timer);
            return true;
        }
        catch (MigrationException)
        {
            return false;
        }
    }

    /// <summary>A message that a replay drops must not take the rest of its batch along.</summary>
    private Letter[] ConvertOrDrop(Letter letter)
    {
        try
        {
            return [letter with { Step = letter.Step with { Arguments = ConvertStep(letter.Step, "message") } }];
        }
        catch (MigrationException)
        {
            return letter.Ask is null ? [] : [letter.WithoutCommand()];
        }
    }

    private PendingTimer Convert(PendingTimer timer) => timer with { Arguments = Convert(new(timer.Method, timer.Key, timer.Arguments), "timer") };

    // Not "with", which would keep the decoded message.
    private Waiter Convert(Waiter was) =>
        new(was.Slot, was.Since, was.CommandId, was.Key, was.Method, Convert(new(was.Method, was.Key, was.Arguments), Waiting));

    private PreparedTransaction Convert(PreparedTransaction transaction) =>
        WithOutput(transaction, output => output with
        {
            Timers = [.. output.Timers.Where(timer => !Drops(timer.Method)).Select(Convert)],
            Drafts = [.. output.Drafts.SelectMany(ConvertOrDrop)],
        });

    private OutboxDraft[] ConvertOrDrop(OutboxDraft draft) =>
        draft.Item.Kind is WorkKind.EffectCancellation or WorkKind.EffectStop or WorkKind.Erasure ? [draft]
        : draft.Item.Ask is not null ? [ConvertRequest(draft)]
        : Drops(draft.Item.Method) && (draft.Signature?.Machine ?? _contract.Name) == _contract.Name ? []
        : draft.Item.Kind != WorkKind.Event ? [draft with { Item = Convert(draft.Item) }]
        : Events.Convert(draft.Item.Method, draft.Item.Key, draft.Item.Arguments) is not { } data ? []
        : [draft with { Item = draft.Item with { Arguments = data } }];

    /// <summary>A request is never dropped, because its target must answer it. Its wait begins with the commit.</summary>
    private OutboxDraft ConvertRequest(OutboxDraft draft) =>
        draft.Item.IsOrphan || Drops(draft.Item.Ask!.ReplyMethod) ? draft.Forgotten() : draft with { Item = RequireReplyCommand(draft.Item) };

    private OutboxItem RequireReplyCommand(OutboxItem item)
    {
        uint command = item.Ask!.ReplyMethod;
        ConvertStep(new(command, item.Key, default), "pending reply", converter: null);
        return ReplyLayout.Of(_contract, command) is not null ? item : throw new MigrationException(
            $"{_contract.Name}.{_contract.Find(command)!.Name} waits for a reply on key '{ErrorText.ShortKey(item.Key)}', but does not take one "
            + "AskResult. Keep it until 'dike outbox list' shows no such request, and give the new method another name.");
    }

    /// <summary>A message to this very machine would block its lane under a build that cannot take it.</summary>
    private void RequireReceivable(OutboxItem item, OutboxHead head)
    {
        if (item.Kind == WorkKind.Message && head.Signatures[item.SignatureId] is var sent && sent.Machine == _contract.Name
            && (item.Ask is null || !(item.Ask.IsReply || _schema.Drops(sent.Method))))
        {
            ValueConverter? converter = _messages.GetOrAdd(sent, PlanMessage);
            ConvertStep(new(item.Method, item.PeerKey, item.Arguments), Pending, converter);
        }
    }

    private ValueConverter? PlanMessage(Signature sent) =>
        MachineCalls.Of(sent.Schema, sent.Machine) is { } sender ? ValueConverter.ForArguments(sender.Schema, _schema, sent.Method) : null;

    /// <summary>A message that has yet to leave keeps its signature, and its receiver converts it.</summary>
    private OutboxItem Convert(OutboxItem item) => item switch
    {
        { Kind: WorkKind.Message } or { Ask: not null, Method: AskNote.NoMethod } => item,
        { Kind: WorkKind.Wait } => RequireReplyCommand(item),
        { Ask: not null } when Drops(item.Method) => item with { Method = AskNote.NoMethod, Arguments = default },
        _ => item with { Arguments = Convert(new(item.Method, item.Key, item.Arguments), item.Failure is null ? Pending : Dead) },
    };

    private ReadOnlyMemory<byte> Convert(TransactionStep call, string kind) => MachineCalls.Rewrite(
        _contract.Name, ConvertVotes(call), (machine, step) => machine == _contract.Name ? ConvertStep(step, kind) : step.Arguments);

    /// <summary>The values of the other parts will join those that this build returns.</summary>
    private TransactionStep ConvertVotes(TransactionStep call)
    {
        if (call.Method != TransactionPart.Tag
            || SystemCommands.Decode(call.Arguments.Span) is not BeginTransaction begin
            || begin.Plan is not GatheredVotes { Result.Status: CallStatus.Done } votes)
        {
            return call;
        }

        IEnumerable<ValueConverter?> converters =
            from part in begin.Parts.Skip(1)
            from step in part.Steps
            select part.Address.Machine == _contract.Name ? _results.GetValueOrDefault(_stored.Find(step.Method)?.Name ?? "") : null;
        StoredResult result = votes.Result with { Value = CallTranslation.ConvertValues(votes.Result.Value.Span, converters) };
        return call with { Arguments = (begin with { Plan = votes with { Result = result } }).Encode() };
    }

    private ReadOnlyMemory<byte> ConvertStep(TransactionStep step, string kind) =>
        ConvertStep(step, kind, _arguments.GetValueOrDefault(_stored.Find(step.Method)?.Name ?? ""));

    private ReadOnlyMemory<byte> ConvertStep(TransactionStep step, string kind, ValueConverter? converter)
    {
        string method = _stored.Find(step.Method)?.Name ?? FormattableString.Invariant($"{step.Method:x8}");
        try
        {
            return _contract.Find(step.Method) is { IsQuery: false }
                ? converter?.Convert(step.Arguments.Span) ?? step.Arguments
                : throw new MigrationException("This build lacks that method. "
                    + (kind == Waiting ? "Let the previous build finish the transaction that it waits for." : _schema.AdviceOnMissing(method)));
        }
        catch (MigrationException refusal)
        {
            throw new MigrationException(
                $"A {kind} of {_contract.Name}.{method} for key '{ErrorText.ShortKey(step.Key)}' cannot be migrated. {refusal.Message}"
                + (kind is Pending or Dead ? " Under the previous build, 'dike outbox' lists it, and can retry or discard it." : ""));
        }
    }
}
