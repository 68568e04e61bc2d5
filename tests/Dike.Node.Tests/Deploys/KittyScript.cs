using Dike.Node.Groups;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Testing.Workloads;

namespace Dike.Node.Tests.Deploys;

/// <summary>Adds a second machine to a <see cref="DeployScript"/>. Its rings have one partition each, so a test chooses the groups.</summary>
internal static class KittyScript
{
    public const string First = "Kitty", Second = "second", Unused = "unused";

    public static void Old(StateMachineCollection machines) => machines.Add<Wallet>().Add<Kitty>();

    /// <summary>Only <c>Deposit</c> is edited.</summary>
    public static void Edited(StateMachineCollection machines) => machines.Add<Wallet>().Add(EditedBuild.Of<Kitty, CappedKitty>("Deposit"));

    /// <summary>Runs a script on two rings that have saved a balance of 300 each.</summary>
    public static Task RunAsync(int nodes, Func<DeployScript, Task> script, bool isDevelopment = false) => DeployScript.RunAsync(nodes, async run =>
    {
        run.Configure = (_, options) => options.SavesBeforeAnswering = isDevelopment;
        await run.StartAsync(Old, run.Nodes);
        await run.Cluster.UntilAsync("the ring", () => run.Cluster.Rings.Length == 2);
        await run.Client.Admin.CreateRingAsync(First, 1, nodes, Second);
        await run.Client.Admin.CreateRingAsync(First, 1, nodes, Unused);
        await run.In(First).DepositAsync(300);
        await run.In(Second).DepositAsync(300);
        await run.Cluster.BalanceAsync();
        await run.WaitAsync(2);
        await script(run);
    });

    public static IKitty In(this DeployScript run, string ring) => run.Client.Kitty("key", new DikeCallOptions { Ring = ring });

    public static async Task<(int, int)> BalancesAsync(this DeployScript run) =>
        (await run.In(First).BalanceAsync(), await run.In(Second).BalanceAsync());

    public static Task TransferAsync(this DeployScript run, string from, string to, int amount) => run.Client.TransactAsync(transaction =>
    {
        transaction.Kitty("key", from).Withdraw(amount);
        transaction.Kitty("key", to).Deposit(amount);
    });

    public static RingCore? ReplicaOf(this VirtualNode node, string ring) => node.Replicas.FirstOrDefault(one => one.Description.Ring == ring);

    public static async Task<string> RefusalAsync(this DeployScript run, string ring)
    {
        await run.Cluster.UntilAsync("a refusal", () => run.Nodes[0].ReplicaOf(ring)?.Log.Deploy.Status?.Stage == DeployStage.Refused);
        return run.Nodes[0].ReplicaOf(ring)!.Log.Deploy.Status!.Text;
    }
}
