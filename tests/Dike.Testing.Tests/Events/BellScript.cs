using Dike.Node;
using Dike.Testing.Tests.Deploys;

namespace Dike.Testing.Tests.Events;

/// <summary>A <see cref="DeployScript"/> with a ring of bells.</summary>
internal static class BellScript
{
    public static Task RunAsync(Func<DeployScript, Task> script, Action<DikeNodeOptions>? configure = null, int nodes = 1, int? level = null) =>
        DeployScript.RunAsync(nodes, configure: (_, node) => node.LogAt(level), script: async run =>
        {
            run.Configure = (_, node) => configure?.Invoke(node);
            await run.DeployAsync<Bell>();
            await run.Cluster.UntilAsync("the rings", () => run.Cluster.Rings.Length >= 2);
            await run.Cluster.SettleAsync();
            await script(run);
        });

    public static void Tiny(DikeNodeOptions node)
    {
        StateMachineOptions bells = node.StateMachines.OptionsOf(nameof(Bell));
        (bells.Partitions, bells.MaxEventBytes, node.Limits.MaxOutboxBytes) = (1, 4 << 10, 4 << 10);
    }

    public static async Task DeployAsync<T>(this DeployScript run, Action<StateMachineOptions>? configure = null)
        where T : class, IStateMachine<T>
    {
        await run.StopAllAsync();
        await run.StartAsync(machines => machines.Add<Wallet>().Add<T>(configure), run.Nodes);
    }

    public static Task RingAsync(this DeployScript run, string key, int times = 1, string note = "") => run.Client.Bell(key).RingAsync(times, note);

    public static List<int> Times(this IEnumerable<DikeEvent> events) => [.. events.Select(one => ((Rung)one.Data!).Times)];
}
