using System.CommandLine;

namespace Dike.Benchmarks;

/// <summary>The partitions of the rings in the benchmarks that have no reason for a count of their own.</summary>
internal static class RingSize
{
    public static Option<int> Option { get; } = CommandLine.Number("--partitions", "The partitions of each ring", 1, 256, normal: 1);

    /// <summary>Set once, before the benchmark starts.</summary>
    public static int Partitions { get; private set; } = 1;

    /// <summary>Gives a verb the option.</summary>
    public static Command AddTo(Command verb)
    {
        verb.Add(Option);
        return verb;
    }

    public static void Apply(ParseResult parsed)
    {
        if (parsed.CommandResult.Command.Options.Contains(Option))
        {
            Partitions = parsed.GetValue(Option);
        }
    }
}
