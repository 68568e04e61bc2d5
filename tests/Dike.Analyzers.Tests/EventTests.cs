using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests;

/// <summary>Events under the rules for order, replies, proofs and contracts.</summary>
public sealed class EventTests
{
    [Fact]
    public Task Publish_IsAWriteWhoseOrderShows_AndKeepsNoReference() => MarkedLines.AssertAsync(Verify.WithUsings("""
        sealed record One(string Key);
        sealed record Many(List<string> Keys);
        sealed record Set(HashSet<string> Keys);
        sealed class Box { public string[] Keys = []; }

        [StateMachine, Publishes<One>, Publishes<Many>, Publishes<Set>, Publishes<Box>] partial class M
        {
            readonly HashSet<string> keys = [];
            Box box = new();
            [Command] public void Put(string key) => keys.Add(key);
            [Command] public void A(CommandContext c) { foreach (var k in keys) c.Publish(new One(k)); } // DIKE0005
            [Command] public void B(CommandContext c) => c.Publish(new Many(keys.ToList())); // DIKE0005
            [Command] public void C(CommandContext c) => c.Publish(new Box { Keys = [.. keys] }); // DIKE0005
            [Command] public void D(CommandContext c) => c.Publish(new One(keys.First())); // DIKE0005
            [Command] public void E(CommandContext c) { foreach (var k in keys.Order(StringComparer.Ordinal)) c.Publish(new One(k)); }
            [Command] public void F(CommandContext c) => c.Publish(new Set(keys));
            [Command] public Reply G(CommandContext c) => Reply.Done.Then(_ => c.Publish(new One(""))); // DIKE0050
            [Command] public Reply H(CommandContext c) { c.Publish(new One("")); return Reply.Reject("no"); } // DIKE0082
            [Command(Proven = true)] public void I(CommandContext c) { c.Publish(box); c.Publish(new One("")); }
        }
        """));

    [SlowFact]
    public async Task ContractFile_HoldsAnEvent_UntilItIsListedAsRemoved()
    {
        using UserProject project = await UserProject.ShippedAsync("""
            record Paid(int Cents);
            [StateMachine, Publishes<Paid>] partial class M;
            """);
        Assert.Empty(await project.DiagnosticsAsync());

        await project.EditAsync("int Cents", "string Cents");
        await project.AssertSaysAsync("DIKE0021", "Cents");
        await project.EditAsync(", Publishes<Paid>", "");
        await project.AssertSaysAsync("DIKE0021", "event:Paid is removed");
        await project.EditAsync("[StateMachine", """[StateMachine(Removed = ["event:Paid"])""");
        await project.AssertSaysAsync("DIKE0022", "migrated");
        Assert.True(await project.FixAllAsync(new ContractFixProvider()));

        Assert.Empty(await project.DiagnosticsAsync());
        Assert.Contains("*RETIRED* M command event:Paid", await project.ReadAsync(UserProject.Unshipped), StringComparison.Ordinal);
    }
}
