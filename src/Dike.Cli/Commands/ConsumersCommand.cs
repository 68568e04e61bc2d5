using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using Dike.Cli.Status;
using Dike.Outboxes;
using Dike.Settings;
using Dike.Wire;
using static System.FormattableString;

namespace Dike.Cli.Commands;

/// <summary><c>consumers</c>: the consumers of events.</summary>
internal sealed class ConsumersCommand(Terminal terminal) : ICliVerb
{
    private const string TimeHelp = "A time with its zone (2027-01-31T09:00:00Z), an age (2h), or 'oldest'.";

    private readonly Argument<string> _name = new("NAME") { Description = "The consumer, as 'list' shows it." };
    private readonly Option<string> _ring = OutboxCommand.RingOption("--ring", "Only the consumers of this ring.");
    private readonly Option<Guid> _event = new("--event") { HelpName = "ID", Required = true, Description = "The event, as 'list' shows it." };
    private readonly Option<bool> _json = new("--json") { Description = "Writes a JSON document." };
    private readonly Option<DateTimeOffset> _to = new("--to") { HelpName = "TIME", Required = true, Description = TimeHelp, CustomParser = TimeOf };

    public Command Command => field ??= new("consumers", "Lists, pauses and repairs the consumers of events.")
    {
        List(),
        Order(new("pause", "Stops a consumer. Its events are kept for it."), ConsumerAction.Pause),
        Order(new("resume", "Lets a paused or removed consumer continue."), ConsumerAction.Resume),
        Order(Remove(), ConsumerAction.Remove),
        Order(new("skip", "Permanently skips a consumer's next event in one partition.") { _event }, ConsumerAction.Skip),
        Order(new("rewind", "Moves a paused consumer back, so that it gets retained events again.") { _to }, ConsumerAction.Rewind),
        Order(new("accept-gap", "Lets a consumer continue without the events that it has missed."), ConsumerAction.AcceptGap),
    };

    /// <summary>The default value stands for the oldest events, because a required option cannot be null.</summary>
    private static DateTimeOffset TimeOf(ArgumentResult result)
    {
        string text = result.Tokens[0].Value;
        string[] formats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];
        if (DateTimeOffset.TryParseExact(text, formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time))
        {
            return time;
        }

        // An age needs its unit, or 09:00:00 would pass for nine hours ago.
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        if (text is [.., >= 'a'] && SettingText.TryParseDuration(text, out TimeSpan age) && age > TimeSpan.Zero && age.Ticks < now.UtcTicks)
        {
            return now - age;
        }

        if (text != "oldest")
        {
            result.AddError($"--to cannot be {SettingText.Quote(text)}. It takes: {TimeHelp}");
        }

        return default;
    }

    private static Command Remove()
    {
        var yes = new Option<bool>("--yes") { Description = "Confirms that it may lose events." };
        var command = new Command("remove", "Stops a consumer, and keeps no more events for it.") { yes };
        command.Validators.Add(result =>
        {
            if (!result.GetValue(yes))
            {
                result.AddError("A removed consumer may lose the events that it has not handled. Add --yes, or use 'pause' to keep them.");
            }
        });
        return command;
    }

    private static IEnumerable<string> NotesOf(ConsumerAction action, DikeConsumerStatus before)
    {
        string?[] notes =
        [
            (action, before.State) switch
            {
                (ConsumerAction.Resume, DikeConsumerState.Removed) =>
                    $"It was removed. Where events were dropped meanwhile, it is held until 'dike consumers accept-gap {before.Name}'.",
                (ConsumerAction.Pause, DikeConsumerState.Removed) => "It stays removed, and no events are kept for it.",
                (ConsumerAction.Remove, not DikeConsumerState.Removed) => Invariant($"Events that it had not handled: {before.Lag:N0}."),
                (ConsumerAction.Rewind, _) => $"It stays paused until 'dike consumers resume {before.Name}'.",
                _ => null,
            },
            action == ConsumerAction.Resume && before.IsHeld ? "It is still held until 'dike outbox resume'." : null,
            action == ConsumerAction.Resume && before.IsAbandoned ? "It runs only where the leader's build registers it." : null,
        ];
        return notes.OfType<string>().Select(note => $"Ring '{before.Ring}': {note}");
    }

    private Command List() => new Command("list", "Shows state, lag and errors.") { _ring, _json }
        .Connected(terminal, OutboxCommand.ListSeconds, async (parsed, client, token) =>
        {
            DikeConsumerReport report = await client.Admin.GetConsumersAsync(parsed.GetValue(_ring), token);
            string json = JsonSerializer.Serialize(report, ReportJson.Readable.DikeConsumerReport);
            terminal.WriteReport(parsed.GetValue(_json), json, ConsumerText.LinesOf(report));
            return report.Problems.IsEmpty ? ExitCode.Done : ExitCode.Failed;
        });

    private Command Order(Command command, ConsumerAction action)
    {
        command.Add(_name);
        Array.ForEach<Option>([_ring, _json], command.Add);
        return command.Connected(terminal, OutboxCommand.OrderSeconds, async (parsed, client, token) =>
        {
            (string name, Guid id) = (parsed.GetRequiredValue(_name), parsed.GetValue(_event));
            DikeConsumerChange change = await new ConsumerCalls(client.Admin, parsed.GetValue(_ring), token)
                .OrderAsync(action, name, id, action == ConsumerAction.Rewind && parsed.GetValue(_to) is { UtcTicks: > 0 } to ? to : null);
            if (action == ConsumerAction.Skip && change is { ChangedPartitions: 0, Problems: [] })
            {
                change = change with { Problems = [$"Nothing was skipped: {id} is not a next event of '{name}'. See 'dike consumers list'."] };
            }

            string rings = string.Join(", ", change.Before.Select(one => one.Ring).Distinct());
            string summary = Invariant($"Sent '{command.Name} {name}' to {rings}. Partitions that changed: {change.ChangedPartitions:N0}.");
            terminal.WriteReport(
                parsed.GetValue(_json),
                JsonSerializer.Serialize(change, ReportJson.Readable.DikeConsumerChange),
                [summary, .. change.Before.SelectMany(before => NotesOf(action, before)), .. change.Problems]);
            return change.Problems.IsEmpty ? ExitCode.Done : ExitCode.Failed;
        });
    }
}
