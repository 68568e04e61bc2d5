using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using System.Text.Json;
using Dike.Cli.Status;
using Dike.Outboxes;
using Dike.Wire;
using static System.FormattableString;

namespace Dike.Cli.Commands;

/// <summary><c>outbox</c>: pending messages, effects and dead letters.</summary>
internal sealed class OutboxCommand(Terminal terminal) : ICliVerb
{
    public const int ListSeconds = 5;
    public const int OrderSeconds = 30;

    private const int DefaultRows = 50;

    private readonly Argument<string?> _id = new("ID") { Arity = ArgumentArity.ZeroOrOne, Description = "One entry, as 'list' shows it." };
    private readonly Option<bool> _all = new("--all") { Description = "All selected entries, in place of an ID." };
    private readonly Option<string> _ring = RingOption("--ring", "Only the outboxes of this ring.");
    private readonly Option<string> _peer = RingOption("--peer", "Only messages to or from this ring, or the parked events of consumer:NAME.");
    private readonly Option<bool> _messages = new("--messages") { Description = "Selects pending messages, requests and replies." };
    private readonly Option<bool> _effects = new("--effects") { Description = "Selects pending effects." };
    private readonly Option<bool> _dead = new("--dead-letters") { Description = "Selects dead letters." };
    private readonly Option<bool> _json = new("--json") { Description = "Writes a JSON document." };

    private delegate Task<OutboxChange> Order<in T>(IDikeAdmin admin, T subject, CancellationToken cancellationToken);

    public Command Command => field ??= new("outbox", "Lists and repairs pending messages, effects and dead letters.")
    {
        List(),
        ForEntries(
            new("retry", "Runs dead letters again, and ends the backoff of pending work."),
            "Entries retried",
            DikeOutboxAdmin.RetryOutboxEntryAsync,
            DikeOutboxAdmin.RetryAllOutboxEntriesAsync),
        ForEntries(
            new("discard", "Deletes entries permanently. Only a key that waits for a reply is told.") { Validators = { RequireParts } },
            "Entries discarded",
            DikeOutboxAdmin.DiscardOutboxEntryAsync,
            DikeOutboxAdmin.DiscardAllOutboxEntriesAsync),
        ForRings(
            new("pause", "Stops effects, and holds consumers. Messages continue."),
            "Consumers are held. Pending effects paused",
            DikeOutboxAdmin.PauseEffectsAsync),
        ForRings(
            new("resume", "Runs effects and consumers again after 'outbox pause' or a restore."),
            "Consumers are no longer held. Pending effects resumed",
            DikeOutboxAdmin.ResumeEffectsAsync),
        ForRings(
            new("stop-loops", "Ends the loops of messages that run now. Their next messages become dead letters."),
            "Loops end as dead letters; see 'dike outbox list'. Their messages under way",
            DikeOutboxAdmin.StopMessageLoopsAsync),
    };

    private Option[] Selectors => [_ring, _peer, _messages, _effects, _dead];

    public static Option<string> RingOption(string name, string description)
    {
        var option = new Option<string>(name) { HelpName = "RING", Description = description };
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var ring }]
                && (FrameLimits.InvalidName(ring, "name") is not null || Encoding.UTF8.GetByteCount(ring) > FrameLimits.MaxNameBytes))
            {
                result.AddError($"{name} needs the name of a ring.");
            }
        });
        return option;
    }

    private Command List()
    {
        var rows = new Option<int>("--rows")
        {
            HelpName = "COUNT",
            Description = "How many entries are shown at most: dead letters first, then the oldest.",
            DefaultValueFactory = _ => DefaultRows,
        };
        OptionNumbers.Require(rows, 0, ListOutbox.MostItems);
        var command = new Command("list", "Shows entries, and the totals of each ring.");
        Array.ForEach<Option>([.. Selectors, rows, _json], command.Add);
        return command.Connected(terminal, ListSeconds, async (parsed, client, token) =>
        {
            OutboxReport report = await client.Admin.GetOutboxAsync(FilterOf(parsed), parsed.GetValue(rows), token);
            Write(parsed, JsonSerializer.Serialize(report, ReportJson.Readable.OutboxReport), OutboxText.LinesOf(report));
            return report.Problems.IsEmpty ? ExitCode.Done : ExitCode.Failed;
        });
    }

    private Command ForEntries(Command command, string done, Order<string> one, Order<OutboxFilter> all)
    {
        command.Add(_id);
        Array.ForEach<Option>([_all, .. Selectors, _json], command.Add);
        command.Validators.Add(RequireIdOrAll);
        return command.Connected(terminal, OrderSeconds, async (parsed, client, token) =>
        {
            string? id = parsed.GetValue(_id);
            OutboxChange change = await (id is null ? all(client.Admin, FilterOf(parsed), token) : one(client.Admin, id, token));
            string missing = $"No pending entry or dead letter has the id {id}. It may have ended, arrived or failed; see 'dike outbox list'.";
            return Report(parsed, done, id is not null && change is { Entries: 0, Problems: [] } ? change with { Problems = [missing] } : change);
        });
    }

    private Command ForRings(Command command, string done, Order<string?> order)
    {
        Array.ForEach<Option>([_ring, _json], command.Add);
        return command.Connected(
            terminal, OrderSeconds, async (parsed, client, token) => Report(parsed, done, await order(client.Admin, parsed.GetValue(_ring), token)));
    }

    private void RequireIdOrAll(CommandResult result)
    {
        string? id = result.GetValue(_id);
        if (id is not null && OutboxEntryId.Parse(id) is null)
        {
            result.AddError($"'{id}' is not an ID from 'dike outbox list'.");
        }
        else if (id is null ? !result.GetValue(_all) : Selectors.Append(_all).Any(option => result.GetResult(option) is { Implicit: false }))
        {
            result.AddError("Give either one ID, or --all with the options that select entries.");
        }
    }

    /// <summary>An operator who clears dead letters must not lose the healthy work that is pending at that moment.</summary>
    private void RequireParts(CommandResult result)
    {
        if (result.GetValue(_all) && PartsOf(result.GetValue) == OutboxParts.None)
        {
            result.AddError("Say what to discard: --dead-letters, --messages or --effects. The last two include work that has not failed.");
        }
    }

    private OutboxParts PartsOf(Func<Option<bool>, bool> isSet) => (isSet(_messages) ? OutboxParts.Messages : OutboxParts.None)
        | (isSet(_effects) ? OutboxParts.Effects : OutboxParts.None)
        | (isSet(_dead) ? OutboxParts.DeadLetters : OutboxParts.None);

    private OutboxFilter FilterOf(ParseResult parsed) => new(PartsOf(parsed.GetValue) is not OutboxParts.None and var parts ? parts : OutboxParts.All)
    {
        Ring = parsed.GetValue(_ring),
        PeerRing = parsed.GetValue(_peer),
    };

    private int Report(ParseResult parsed, string done, OutboxChange change)
    {
        string summary = Invariant($"{done}: {change.Entries:N0}. Partitions that applied the order: {change.Partitions:N0}.");
        Write(parsed, JsonSerializer.Serialize(change, ReportJson.Readable.OutboxChange), [summary, .. change.Problems]);
        return change.Problems.IsEmpty ? ExitCode.Done : ExitCode.Failed;
    }

    private void Write(ParseResult parsed, string json, IEnumerable<string> lines) => terminal.WriteReport(parsed.GetValue(_json), json, lines);
}
