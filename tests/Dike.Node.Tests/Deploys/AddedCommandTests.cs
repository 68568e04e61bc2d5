using System.Buffers;
using Dike.Node.Replicated;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

public sealed class AddedCommandTests
{
    [SlowFact]
    public Task Addition_NeedsNoHandover_UntilItIsUsed() => RunAsync(3, async run =>
    {
        await AddAsync(run, "first", run.Nodes[0], run.Nodes[1]);
        await run.Cluster.VerifyReplicasAsync();
        await Assert.ThrowsAsync<ContractMismatchException>(() => RefundAsync(run));

        await AddAsync(run, "first", run.Nodes);
        await run.PayAsync(10);
        await run.StartAsync<Wallet>(run.Nodes);
        Assert.Equal((1012, 0), (await run.SpentAsync(), run.Switches));
    });

    [Fact]
    public Task UsedAddition_IsGuardedLikeAnyCommand_AndCanBeDropped() => RunAsync(3, async run =>
    {
        await AddAsync(run, "first", run.Nodes);
        await run.Cluster.SettleAsync();
        Assert.Equal((1000, 999), (await RefundAsync(run), await RefundAsync(run)));

        await AddAsync(run, "edited", run.Nodes);
        Assert.Contains("AcceptReplay", await run.RefusalAsync(run.Nodes[0]), StringComparison.Ordinal);

        await AddAsync(run, "first", run.Nodes);
        await run.Cluster.SettleAsync();
        await run.RollAsync<Wallet>(run.Nodes[0]);
        Assert.Equal(998, await RefundAsync(run));
        await run.RollAsync<Wallet>(run.Nodes[1], run.Nodes[2]);
        Assert.Equal((998, 1), (await run.SpentAsync(), run.Switches));
    });

    private static Task<long> RefundAsync(DeployScript run) => run.Client.RefundWallet("key").RefundAsync(1, CancellationToken.None);

    private static Task AddAsync(DeployScript run, string hash, params VirtualNode[] nodes) =>
        run.StartAsync(machines => machines.Add(new ExtendedWallet(hash)), nodes);

    /// <summary>Has the hashes that it would have if its class were still named <see cref="Wallet"/>.</summary>
    private sealed class ExtendedWallet(string hash) : MachineType
    {
        private readonly MachineType<RefundWallet> _inner = new();

        public override MachineContract Contract => _inner.Contract;

        public override string Code => $"{new MachineType<Wallet>().Code}command Refund {hash}\n";

        public override object Create() => _inner.Create();

        public override void Invoke(object machine, ref MachineCall call) => _inner.Invoke(machine, ref call);

        public override void Export(object machine, ref ArrayBufferWriter<byte> output) => _inner.Export(machine, ref output);

        public override object Import(ReadOnlySpan<byte> state) => _inner.Import(state);

        public override void Visit(object machine, SharedObjects shared) => _inner.Visit(machine, shared);
    }
}
