using System.Reflection;
using Dike.Generators.Tests.Consumers;
using static System.FormattableString;

namespace Dike.Generators.Tests.Procedures;

/// <summary>Draws procedures, and runs them on a cluster. Their outcomes and the states must be those of the same code on plain objects.</summary>
public sealed class DrawnProcedureTests
{
    private const int Procedures = 40;

    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(1, Tier.Pick(2, 15))];

    [SlowTheory]
    [MemberData(nameof(Seeds))]
    public async Task Procedure_MeansWhatItDoesOnPlainObjects(int seed)
    {
        var random = new Random(seed);
        string[] procedures = [.. Enumerable.Range(0, Procedures).Select(at => new DrawnProcedure(random, at % 5 == 4).Draw(Invariant($"P{at}")))];
        Assembly built = Consumer.WithWorkflows(Consumer.Compile(DrawnProgram.SourcesOf(procedures)).AddReferences(ManualTests.References)).Load();

        List<string> expected = await RunAsync(built, "Plain");
        List<string> actual = await RunAsync(built, "Real");

        for (int at = 0; at < Procedures; at++)
        {
            Assert.True(expected[at] == actual[at], $"Expected {expected[at]}\nGot      {actual[at]}\n{procedures[at]}");
        }

        Assert.InRange(expected.Count(line => line.StartsWith("rejected", StringComparison.Ordinal)), 1, Procedures / 2);
    }

    private static Task<List<string>> RunAsync(Assembly built, string space) =>
        (Task<List<string>>)built.GetType($"{space}.Driver")!.GetMethod("RunAsync")!.Invoke(null, null)!;
}
