using System.Reflection;
using Dike.Backup;
using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Deploys;
using static Dike.Generators.Tests.Migration.Builds;

namespace Dike.Generators.Tests.Migration;

/// <summary>A backup has only a balance. Later builds either add a total, or rename the balance to it and then add a new balance.</summary>
public sealed class NameReuseTests
{
    private const string First = "long balance;";
    private const string Renamed = """[RenamedFrom("balance")] long total;""";
    private const string Last = "long balance, total;";

    private static readonly string Lines = Build(First).Contract.Text;
    private static readonly MachineProbe Recorded = Build(First, Lines);

    [SlowFact]
    public void ContractFilesShowTheReuse_TheRestoreIsRefused()
    {
        string renamed = Lines.Replace("state balance", "state total", StringComparison.Ordinal);
        MachineProbe last = Build(Last, renamed + "M state balance | 2 | Int64 = default\n");
        var manifest = new BackupManifest(
            1, 0, TimeSpan.Zero, [new("old", Recorded.Type.Schema.Text, 1)], [new("M", "M", 1, [new(1, "old", 0, 0, 0, 0, 1, 0, [])])]);

        var refusal = Assert.Throws<ContractMismatchException>(() => RestoreCheck.RequireReadable(manifest, [new("new", last.Type.Schema.Text, 1)]));

        Assert.Matches("balance was renamed to total.*Nothing was restored.*build that was backed up", refusal.Message);
    }

    [SlowFact]
    public async Task ContractFilesShowTheReuse_ADirectoryThatSkipsItIsRefused()
    {
        string lines = Deployable(First).Probe.Contract.Text;
        string reused = lines.Replace("state balance", "state total", StringComparison.Ordinal) + "M state balance | 2 | Int64 = default\n";

        List<RolloutOutcome> outcomes = await DeployAsync([Deployable(First, lines), Deployable(Last, reused)]);

        Assert.Matches("balance was renamed to total.*builds in between", Assert.Single(outcomes).Refusal);
    }

    [SlowTheory]
    [InlineData("balance has the earlier name", First, Renamed, "long total;", Last)]
    [InlineData("balance has the earlier name", First, Renamed, """[RenamedFrom("total")] long sum;""", "long sum;", "long sum, balance;")]
    [InlineData(null, First, Renamed, "long total;", "long total, other;")]
    [InlineData(null, First, Renamed, First, Last)]
    public async Task WithoutContractFiles_NodesRememberAName_WhileItsMemberLives(string? refusal, params string[] builds)
    {
        List<RolloutOutcome> outcomes = await DeployAsync([.. builds.Select(build => Deployable(build))]);

        Assert.Equal(builds.Length - 1, outcomes.Count);
        Assert.Matches(refusal ?? "^$", outcomes[^1].Refusal ?? "");
    }

    [SlowFact]
    public void ContractFilesShowAnAddition_NothingIsSaid()
    {
        var found = new NameReuse(Recorded.Type.Schema, Build(Last, Lines + "M state total | 2 | Int64 = default\n").Type.Schema);

        Assert.Equal((null, 0), (found.Conflict, found.Doubtful.Count));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(First, Last, "total")]
    [InlineData(First, """[RenamedFrom("balance")] long total;""", "")]
    [InlineData(First, Last + "record O(long balance); record N(long total); [Migrate] static N F(O o) => new(o.balance);", "")]
    [InlineData("List<R> all = []; record R(long balance);", "List<R> all = []; record R(long balance, long total);", "R.total")]
    public void WithoutContractFiles_AnAddedMemberIsInDoubt(string first, string last, string doubtful)
    {
        var found = new NameReuse(Build(first).Type.Schema, Build(last).Type.Schema);

        Assert.Equal((null, doubtful), (found.Conflict, string.Join(' ', found.Doubtful)));
    }

    private static (MachineProbe Probe, Assembly Assembly) Deployable(string members, string contracts = "")
    {
        const string Caller = """public static class Caller { public static Task Touch(IDikeClient client) => client.M("key").TouchAsync(); }""";
        Assembly assembly = Consumer.Hashed(contracts, Caller + Source(members + "[Command] public void Touch() { }")).Load();
        return (MachineProbe.Of(assembly, "M"), assembly);
    }

    private static Task<List<RolloutOutcome>> DeployAsync((MachineProbe Probe, Assembly Assembly)[] builds) => Rollout.RunAsync(
        [.. builds.Select(build => build.Probe)],
        builds[0].Assembly.GetType("Caller")!.GetMethod("Touch")!.CreateDelegate<Func<IDikeClient, Task>>());
}
