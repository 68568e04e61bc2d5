using Dike.Generators.Tests.Consumers;
using static Dike.Generators.Tests.Migration.Builds;
using static Dike.Generators.Tests.Migration.MigrationCases;

namespace Dike.Generators.Tests.Migration;

public sealed class RecordedMigrationTests
{
    private const string First = "int _in, _out; void Fill() => (_in, _out) = (100, 30);";
    private const string Renamed = "int _received, _paid; void Fill() => (_received, _paid) = (100, 30);";

    private static readonly MachineProbe Unrecorded = Build(First);
    private static readonly string Lines = Unrecorded.Contract.Text;
    private static readonly MachineProbe Recorded = Build(First, Lines);

    [Fact]
    public void RecordingAndAppending_KeepTheBytes()
    {
        MachineProbe appended = Build(First + "int _a = 5;", Lines);
        AssertOutcome(AsIs, Unrecorded, Recorded);
        AssertOutcome(AsIs, Recorded, Unrecorded);
        AssertOutcome(AsIs, Recorded, appended);
        AssertOutcome(AsIs, Recorded, appended, Lines);
        AssertOutcome(Converts, appended, Recorded);
    }

    /// <summary>The build cannot see these defaults. Nodes compare the values that each build makes.</summary>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("int _a = Limit.Value; void Fill() => _a = 5;", "")]
    [InlineData("class I { public int X, A = Limit.Value; } I? _i; void Fill() => _i = new() { A = 5 };", "class I { public int X; } I? _i;")]
    public void ChangedDefaultOfAnotherProject_LeavesStoredValuesAsTheyWere(string members, string recorded)
    {
        string lines = Build("int _first;" + recorded).Contract.Text;

        AssertOutcome(Converts, With(5), With(7));

        MachineProbe With(int limit) => MachineProbe.Of(
            Consumer.LoadWithProject(Source("int _first;" + members), $"public static class Limit {{ public static int Value => {limit}; }}", lines),
            "M");
    }

    [Fact]
    public void RenameInTheFile_DecidesOnlyForDataOfEarlierReleases()
    {
        string edited = Lines.Replace("_in", "_received", StringComparison.Ordinal).Replace("_out", "_paid", StringComparison.Ordinal);
        MachineProbe renamed = Build(Renamed, edited);
        AssertOutcome("RenamedFrom", Recorded, renamed);
        AssertOutcome(AsIs, Recorded, renamed, Recorded.Released());
        AssertOutcome(AsIs, Recorded, renamed, Lines);
        AssertOutcome(AsIs, Unrecorded, renamed, Unrecorded.Released());
        AssertOutcome(AsIs, renamed, Recorded, renamed.Released());
        AssertOutcome("RenamedFrom", renamed, Unrecorded);
    }

    [SlowFact]
    public void FirstRecordingAfterARename_SwapsNothing()
    {
        MachineProbe renamed = Build(Renamed, Build(Renamed).Contract.Text);
        AssertOutcome("RenamedFrom", Unrecorded, renamed);
        AssertOutcome("RenamedFrom", Unrecorded, renamed, Lines);
    }

    [SlowFact]
    public void MembersThatTheFileLacks_SwapNothing()
    {
        string empty = Build("").Contract.Text;
        AssertOutcome("RenamedFrom", Build(First, empty), Build(Renamed, empty));
    }

    [Fact]
    public void RenamedFrom_KeepsTheId() =>
        AssertOutcome(AsIs, Recorded, Build("""[RenamedFrom("_in")] int _z; int _out; void Fill() => (_z, _out) = (100, 30);""", Lines));

    [SlowFact]
    public void OmittedMember_KeepsTheValueOfItsOwnBuild()
    {
        MachineProbe old = Build(First + "int _a = 5;", Lines);
        AssertOutcome(Converts, old, Build("int _in, _out, _a = 6; void Fill() => (_in, _out, _a) = (100, 30, 5);", Lines));
        MachineProbe migrating = Build(
            """int _in, _out; long _a; [Migrate("_a")] static long F(int old) => old * 2; void Fill() => (_in, _out, _a) = (100, 30, 10);""", Lines);
        AssertOutcome(Converts, old, migrating);
        AssertOutcome("Deploy once", old, migrating, old.Contract.Text);
    }
}
