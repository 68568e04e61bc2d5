using Dike.Backup;
using Dike.Client;
using Dike.Node;
using Dike.Testing.Tests.Splits;
using Dike.Wire;

namespace Dike.Testing.Tests.Rings;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

[StateMachine]
internal sealed partial class Porter
{
    [Procedure]
    private static int Carry(string key, ProcedureContext call)
    {
        int left = call.Cellar(key).Store(-1);
        call.Attic(key).Put($"bottle {left}");
        return left;
    }
}

[StateMachine]
internal sealed partial class Hermit
{
    private int _visits;

    [Command]
    public int Visit() => ++_visits;

    [Procedure]
    private static int VisitBoth(string other, ProcedureContext call) => call.Hermit(call.Key).Visit() + call.Hermit(other).Visit();
}

/// <summary>Whatever would put the classes of a procedure into different logs is refused, with their names and the remedy.</summary>
public sealed class ProcedureRingTests : SplitCluster
{
    [Theory]
    [InlineData("Partitions", "Cellar:Partitions is 2, .*Porter.Carry, Porter, Attic, Cellar must be one partition each.*give 1")]
    [InlineData("SharesLog", "Cellar:SharesLog is false, .*Porter.Carry.*remove it")]
    [InlineData("Durability", "Cellar:Durability is Memory, .*Porter.Carry.*give Synced")]
    [InlineData("Replicas", "Cellar:Replicas is 1, .*Porter.Carry.*the same count")]
    [InlineData("Missing", @"Attic is not registered, and is used by the procedure Porter.Carry: .*AddRing<Attic>\(\)")]
    [InlineData("Alone", "Hermit:Partitions is 2, .*Hermit.VisitBoth, the ring must have one partition")]
    public void ContradictingOptions_FailTheStart(string fault, string expected)
    {
        StateMachineCollection machines = new StateMachineCollection().AddRing<Porter>().AddRing<Cellar>().AddRing<Hermit>();
        _ = fault == "Missing" ? null : machines.AddRing<Attic>();
        StateMachineOptions cellar = machines.OptionsOf(nameof(Cellar));
        cellar.Partitions = fault == "Partitions" ? 2 : null;
        cellar.SharesLog = fault != "SharesLog";
        cellar.Durability = fault == "Durability" ? Durability.Memory : Durability.Synced;
        cellar.Replicas = fault == "Replicas" ? 1 : null;
        machines.OptionsOf(nameof(Hermit)).Partitions = fault == "Alone" ? 2 : null;

        Assert.Matches(expected, Assert.Single(machines.ProcedureRings.Problems).ToString());
    }

    [Fact]
    public void RingWithProcedures_DeclaresTheRingsThatTheyUse()
    {
        StateMachineCollection machines =
            new StateMachineCollection().AddRing<Porter>().Add<Cellar>().Add<Attic>(ring => ring.Replicas = 3).Add<Bell>();

        Assert.Equal(
            [("Attic", 1), ("Cellar", 1), ("Porter", 1)],
            Node.Runtime.RingDeclaration.AllOf(machines).Select(ring => (ring.Name, ring.FirstPartitions)));
    }

    [Fact]
    public async Task Orders_ThatWouldPartTheRings_AreRefused()
    {
        await StartAsync(WithPorter().AddRing<Hermit>());
        await BalanceAsync();

        await AssertRefusedAsync("'Cellar' must stay .* log of Attic, Porter.*Porter.Carry", Admin.Cluster.SplitRingAsync("Cellar", 2));
        await AssertRefusedAsync("'Porter' must stay one partition in the log of Attic, Cellar", Admin.Cluster.SeparateRingAsync("Porter"));
        await AssertRefusedAsync("'Hermit' must stay one partition.*Hermit.VisitBoth", Admin.Cluster.SplitRingAsync("Hermit", 2));
        await AssertRefusedAsync("'Attic' is used by the procedure Porter.Carry", Admin.Cluster.DeleteRingAsync("Attic"));
        await AssertRefusedAsync("'other' would not be in the log of Attic, Cellar", Admin.CreateRingAsync("Porter", 1, 3, "other"));
        await AssertRefusedAsync("'other' cannot have 2 partitions", Admin.CreateRingAsync("Hermit", 2, 3, "other"));

        await Admin.CreateRingAsync("Cellar", 2, 3, "other");
        await LeaveAsync(1, nameof(Hermit));
        Assert.Equal((2, -1), (await Client.Hermit("a").VisitBothAsync("b"), await Client.Porter("p").CarryAsync("a")));

        static async Task AssertRefusedAsync(string expected, Task order)
        {
            CommandRejectedException refusal = await RejectionAsync(order);
            Assert.Equal("used-by-procedures", refusal.RejectionCode);
            Assert.Matches(expected, refusal.RejectionMessage);
        }
    }

    [Theory]
    [InlineData(1, "Porter.Carry.*'Cellar' belongs to a log of its own.*dike backup restore")]
    [InlineData(2, "Porter.Carry.*ring 'Cellar' has 2.*dike export")]
    public async Task Deploy_OverRingsThatAreApart_StopsAtItsFirstNode_WhichThePreviousBuildStartsAgain(int partitions, string expected)
    {
        bool hasPorter = false;
        await StartAsync(WithoutPorter().Configure(node => _ = hasPorter ? node.StateMachines.AddRing<Porter>() : null));
        await Client.Cellar("a").StoreAsync(3);
        await LeaveAsync(partitions, nameof(Cellar));
        await SettleAsync();

        hasPorter = true;
        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(Cluster.Nodes[0].RestartAsync);
        hasPorter = false;
        await Cluster.Nodes[0].RestartAsync();

        Assert.Matches(expected, refusal.Message);
        Assert.Equal(4, await Client.Cellar("a").StoreAsync(1));
        await Cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task Deploy_OverRingsOfOneLog_AddsTheProcedure()
    {
        bool hasPorter = false;
        await StartAsync(WithoutPorter().Configure(node => _ = hasPorter ? node.StateMachines.AddRing<Porter>() : null));
        await Client.Cellar("a").StoreAsync(3);

        hasPorter = true;
        foreach (DikeTestNode node in Cluster.Nodes)
        {
            await node.RestartAsync();
            await SettleAsync();
        }

        Assert.Equal(2, await Client.Porter("p").CarryAsync("a"));
    }

    [Fact]
    public async Task Backup_HasNothingOfAProcedureThatRunsBetweenItsCaptures()
    {
        await StartAsync(WithPorter());
        await Client.Porter("p").CarryAsync("before");
        var backup = new BackupCalls(ToolChannel.Of(Admin), "The backup", 7, CancellationToken.None);
        await backup.ToLeaderAsync(new RingPartition(nameof(Cellar), 0), BackupAction.Fence, 2_000);
        await backup.ToLeaderAsync(new RingPartition(nameof(Attic), 0), BackupAction.Fence, 2_000);

        int inCellar = await CaptureKeysAsync(nameof(Cellar));
        await Client.Porter("p").CarryAsync("between");
        int inAttic = await CaptureKeysAsync(nameof(Attic));

        Assert.Equal((1, 1), (inCellar, inAttic));

        async Task<int> CaptureKeysAsync(string ring)
        {
            CallResult captured = await backup.CaptureAsync(new RingPartition(ring, 0), 1 << 20, new CaptureRequest(backup.MaxPayloadBytes, []));
            return Payloads.Decode(captured.Value, PartitionSummary.ReadCaptured).Keys;
        }
    }

    [Fact]
    public async Task Restore_BringsRingsTogether()
    {
        byte[] backup = await BackUpOwnLogsAsync(partitions: 1);
        await StartAsync(WithPorter().Configure(node => node.Cluster.WaitForRestore = true));

        await DikeBackup.RestoreAsync(Client, new MemoryStream(backup));

        Assert.Equal((2, "lamp,bottle 2"), (await Client.Porter("p").CarryAsync("a"), await Client.Attic("a").ListAsync()));
        await CrashAsync();
        await Cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData(2, null, "'Cellar' would get 2 partitions, and the procedure Porter.Carry needs one.*dike export")]
    [InlineData(1, 4, "'Cellar' would get 4 partitions.*Do not raise")]
    [InlineData(2, 1, "cannot be merged.*dike export")]
    public async Task Restore_WithSeveralPartitions_IsRefusedBeforeItCreatesARing(int stored, int? wanted, string expected)
    {
        byte[] backup = await BackUpOwnLogsAsync(stored);
        await StartAsync(WithPorter().Configure(node => node.Cluster.WaitForRestore = true));
        var options = new RestoreOptions();
        options.Partitions[nameof(Cellar)] = wanted ?? stored;

        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeBackup.RestoreAsync(Client, new MemoryStream(backup), options));

        Assert.Matches(expected, refusal.Message);
        Assert.Empty(await Cluster.RingsAsync());
    }

    private static DikeTestClusterOptions WithoutPorter() => RingClusters.Options().AddRing<Cellar>().AddRing<Attic>();

    private static DikeTestClusterOptions WithPorter() => WithoutPorter().AddRing<Porter>();

    private async Task<byte[]> BackUpOwnLogsAsync(int partitions)
    {
        await StartAsync(new DikeTestClusterOptions { Seed = 2 }
            .AddStateMachine<Cellar>(ring => ring.Partitions = partitions).AddStateMachine<Attic>(ring => ring.Partitions = 1));
        await Client.Cellar("a").StoreAsync(3);
        await Client.Attic("a").PutAsync("lamp");
        Assert.All((await BalanceAsync()).Partitions, partition => Assert.Null(partition.SharedLog));
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(Client, backup);
        return backup.ToArray();
    }
}
