using System.Reflection;
using Dike.Generators.Tests.Consumers;
using Dike.Migration;
using Dike.Node.Replicated;

namespace Dike.Generators.Tests.Migration.Property;

/// <summary>
/// Draws types and sequences of edits, and carries values between every two builds. A value arrives as the model says, or is refused.
/// After a careful edit it must arrive. Set DIKE_FIRST_SEED to search further.
/// </summary>
public sealed class EditSequenceTests
{
    private const int BuildCount = 5;

    [SlowFact]
    public void EveryValue_ArrivesRightOrIsRefused()
    {
        int first = int.TryParse(Environment.GetEnvironmentVariable("DIKE_FIRST_SEED"), out int given) ? given : 1;
        int[] seeds = [.. Enumerable.Range(first, Tier.Pick(quick: 4, full: 200))];
        Build[][] sequences = [.. seeds.Select(seed => new Editor(seed).Draw(BuildCount))];
        string[][] sources = [.. sequences.Zip(seeds, (builds, seed) => builds.Select((_, index) => SourceOf(builds, index, seed)).ToArray())];
        Assembly[] assemblies = [.. Enumerable.Range(0, BuildCount).Select(index => Consumer.Of([.. sources.Select(all => all[index])]).Load())];

        List<string> faults = [];
        foreach ((int seed, Build[] builds, string[] texts) in seeds.Zip(sequences, sources))
        {
            MachineProbe[] probes = [.. assemblies.Select(assembly => MachineProbe.Of(assembly, $"Seed{seed}.M"))];
            MachineType[] types = [.. probes.Select(probe => probe.Type)];
            faults.AddRange(
                from source in Enumerable.Range(0, BuildCount)
                from target in Enumerable.Range(0, BuildCount).Except([source])
                from fault in Check(builds, probes, types, source, target).Take(1)
                select $"Seed {seed} ({string.Join(", ", builds.Select(one => one.Edit))}), build {source} to {target}: {fault}\n"
                    + $"{texts[source]}\n{texts[target]}");
        }

        string heads = string.Join('\n', faults.Select(fault => fault.Split('\n')[0]).Take(20));
        Assert.True(faults.Count == 0, $"{faults.Count} faults. {heads}\n{faults.FirstOrDefault()}");
    }

    private static string SourceOf(Build[] builds, int index, int seed) => $$"""
        namespace Seed{{seed}};
        #pragma warning disable CS0169, CS0414, CS0649, CS8981
        [StateMachine(Removed = [{{string.Join(", ", builds[index].Removed.Select(name => $"\"{name}\""))}}]), Publishes<M.T1>(Name = "E")]
        public partial class M { {{new SourceWriter(builds, index, seed).Members()}} }
        """;

    private static IEnumerable<string> Check(Build[] builds, MachineProbe[] probes, MachineType[] types, int source, int target)
    {
        (byte[] value, byte[] expected) = (probes[source].Filled($"Fill{source}")[1..], probes[target].Filled($"Fill{source}")[1..]);
        var places = new WaitingPlaces(types[source], types[target], (builds[source].Root.Parts.Count, builds[target].Root.Parts.Count));
        Build later = builds[Math.Max(source, target)];
        bool isStep = Math.Abs(source - target) == 1;
        if (target == source + 1)
        {
            var comparison = new BuildComparison(types[source].Contract.Schema, types[target].Contract.Schema);
            if (comparison.Conflicts.Concat(comparison.Lapses).FirstOrDefault() is var refusal && refusal is null == later.IsForgetful)
            {
                yield return $"the first node says: {refusal ?? "nothing"}";
            }
        }

        // A member that only the later build has holds data, which the earlier one refuses to lose.
        bool mustArrive = isStep && !later.IsForgetful && (source < target || later.Edit != "add");
        foreach ((string place, Func<byte[], byte[]> carry, bool must) in places.Live.Select(one => (one.Name, one.Carry, mustArrive))
            .Concat(places.Stored.Select(one => (one.Name, one.Carry, mustArrive && (source < target || !later.HasMethod)))))
        {
            byte[]? arrived = null;
            Exception? error = Record.Exception(() => arrived = carry(value));
            if (error is null ? !arrived.AsSpan().SequenceEqual(expected) : must || error is not MigrationException)
            {
                yield return $"{place}: {(error is MigrationException ? error.Message : error?.ToString() ?? "a wrong value")}";
            }
        }
    }
}
