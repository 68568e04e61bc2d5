using System.Collections.Concurrent;
using Dike.Node;
using Dike.TestCluster.Tests.Web;

namespace Dike.TestCluster.Tests.Procedures;

public sealed class ProcedureAccessTests
{
    [SlowFact]
    public async Task Client_NeedsEveryKeyThatAProcedureUses_UnlessTheRuleNamesIt()
    {
        ConcurrentQueue<AccessRequest> asked = [];
        await using TlsNode node = await StartAsync(request =>
        {
            asked.Enqueue(request);
            return IsOwn(request) || request.Procedure == "Locker.Move";
        });
        await using DikeClient shop = await node.ConnectWithClientRoleAsync();
        await node.Client.Locker("shop/1").PutAsync(10);

        var write = await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Locker("shop/1").SeizeAsync());
        var read = await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Locker("shop/1").TogetherAsync("billing/7"));
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Locker("billing/7").MoveAsync("shop/1", 1));
        asked.Clear();

        Assert.Equal(7, await shop.Locker("shop/1").MoveAsync("billing/7", 3));
        Assert.Matches("the procedure Locker.Seize to use all keys of Locker", write.Message);
        Assert.Matches("Procedure is \"Locker.Together\"", read.Message);
        Assert.Equal(
            ["Move shop/1  False ", "   True Locker.Move", "Put   False Locker.Move", "Take   False Locker.Move"],
            asked.Select(one => $"{one.Method} {one.Key} {one.Prefix} {one.IsQuery} {one.Procedure}").Distinct());
        Assert.All(asked, one => Assert.Equal(("Locker", one.Key is null ? "" : null), (one.Ring, one.Prefix)));
    }

    [SlowFact]
    public async Task Timer_Message_AndWorkflow_RunAProcedureUnjudged_AsTheyDoACommand()
    {
        await using TlsNode node = await StartAsync(IsOwn);
        await using DikeClient shop = await node.ConnectWithClientRoleAsync();
        await node.Client.Locker("billing/7").PutAsync(10);

        await shop.Courier("shop/c").StartCarryAsync("billing/7", "shop/1");
        await CookieHosts.UntilAsync(async () => await shop.Locker("shop/1").CoinsAsync() == 3);
        await shop.Locker("shop/2").CollectAsync("billing/7");
        await CookieHosts.UntilAsync(async () => await shop.Locker("shop/2").CoinsAsync() == 7);
        await shop.Present("shop/g").PromiseAsync("billing/8");
        await CookieHosts.UntilAsync(async () => await node.Client.Pot("billing/8").CentsAsync() == 1);

        Assert.Equal(0, await node.Client.Locker("billing/7").CoinsAsync());
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Locker("shop/2").MoveAsync("shop/1", 1));
    }

    private static bool IsOwn(AccessRequest request) =>
        (request.Key ?? request.Prefix)?.StartsWith($"{request.Caller}/", StringComparison.Ordinal) == true;

    private static Task<TlsNode> StartAsync(Func<AccessRequest, bool> rule) => TlsNode.StartAsync(configure: options =>
    {
        options.Access.Authorize = rule;
        options.StateMachines.AddRing<Locker>();
        options.StateMachines.AddRing<Courier>();
        options.StateMachines.AddRing<Present>();
        options.StateMachines.AddRing<Pot>();
    });
}
