namespace Dike.Benchmarks.Killing;

/// <summary>The machine of nodes that get killed: per key, the numbers of all commands that took effect, in their order. Nothing can be lost, doubled or moved without a trace.</summary>
[StateMachine]
public sealed partial class Ledger
{
    // Objects that can change, so that the load runs on a proof.
    private readonly List<Line> _lines = [];

    /// <summary>Writes a command's number down.</summary>
    /// <returns>Its place, from 1.</returns>
    [Command(Proven = true)]
    public Reply<long> Append(long number)
    {
        _lines.Add(new Line { Number = number });
        return _lines.Count;
    }

    /// <summary>How many there are.</summary>
    [Query]
    public long Count() => _lines.Count;

    /// <summary>All of them.</summary>
    [Query]
    public long[] Read() => [.. _lines.Select(line => line.Number)];

    internal sealed class Line
    {
        public long Number { get; set; }
    }
}
