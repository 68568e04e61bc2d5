namespace Dike;

/// <summary>A command that another one has scheduled, as <see cref="CommandContext.Scheduled"/> shows it to unit tests.</summary>
/// <param name="Command">The wire name of the command.</param>
/// <param name="Arguments">Its arguments: null for none, the one there is, or a tuple of all.</param>
/// <param name="Delay">How long after the scheduling command it runs.</param>
public sealed record ScheduledCall(string Command, object? Arguments, TimeSpan Delay)
{
    /// <summary>Null unless it is a schedule. Then its period, or its cron expression and zone with a <see cref="Delay"/> of zero.</summary>
    public string? Repeats { get; init; }
}
