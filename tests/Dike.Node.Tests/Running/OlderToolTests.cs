using Dike.Backup;
using Dike.Node.Tests.Security;
using Dike.Wire;

namespace Dike.Node.Tests.Running;

public sealed record Departed(int Seat);

[StateMachine, Publishes<Departed>]
public sealed partial class Booth
{
    private int _seat;

    [Command]
    public void Depart(CommandContext context)
    {
        context.Publish(new Departed(++_seat));
        context.Forget();
    }
}

public sealed class OlderToolTests
{
    [Fact]
    public async Task BackupOfADeletion_IsRefusedToRelease5()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.StateMachines.Add<Booth>());
        await Eventually.TrueAsync(() => cluster.Nodes[0]!.Runtime.Parts.Local.Features.Active == FeatureLevels.Newest, "the feature level");
        await cluster.Client.Admin.CreateRingAsync("Booth", 1, 1);
        await cluster.Client.Booth("a").DepartAsync();

        CallResult old = await CaptureAsync(cluster, FeatureLevels.Origins);
        CallResult current = await CaptureAsync(cluster, FeatureLevels.Newest);

        Assert.Equal(CallStatus.Rejected, old.Status);
        Assert.Matches("Use release 0.6", old.Message);
        Assert.True(Payloads.Decode(current.Value, PartitionSummary.ReadCaptured).NeedsFormat6);
    }

    private static async Task<CallResult> CaptureAsync(TestCluster cluster, ushort level)
    {
        await using RawCaller tool = await RawCaller.ConnectAsync(cluster, new DikeTlsOptions());
        await tool.AskAsync(RawCaller.ClientHello() with { Extensions = new(Protocols.Oldest, level) });
        return Assert.IsType<CallResult>(await tool.AskAsync(new BackupCall(1, 1, BackupAction.Capture, level, 4 << 20, 30_000, new byte[4])));
    }
}
