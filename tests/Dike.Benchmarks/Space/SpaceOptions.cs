using System.Text.Json.Serialization;

namespace Dike.Benchmarks.Space;

/// <summary>What the command line asks for.</summary>
internal sealed record SpaceOptions
{
    // A busy machine takes 5,000 commands per second.
    private const int SlowestCommandsPerSecond = 1000;

    private static readonly TimeSpan Spare = TimeSpan.FromMinutes(10);

    /// <summary>How many commands are sent to a few keys.</summary>
    public required int Commands { get; init; }

    /// <summary>The few keys.</summary>
    public required int Keys { get; init; }

    /// <summary>The bytes of a command's argument.</summary>
    public required int Payload { get; init; }

    /// <summary>How many groups get a few commands each; 0 for leaving that out.</summary>
    public required int Groups { get; init; }

    /// <summary>How many commands each of them gets on average.</summary>
    public required int GroupCommands { get; init; }

    /// <summary>How many keys each of them has on average, at most.</summary>
    public required int GroupKeys { get; init; }

    /// <summary>When the processes end by themselves, whatever has become of the run.</summary>
    [JsonIgnore]
    public TimeSpan Limit => Spare + TimeSpan.FromSeconds((Commands + ((long)Groups * GroupCommands)) / SlowestCommandsPerSecond);
}
