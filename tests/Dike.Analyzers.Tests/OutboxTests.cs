using Dike.Analyzers.Tests.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Tests;

/// <summary>Messages and effects under the rules for order, replies, proofs, libraries and contracts.</summary>
public sealed class OutboxTests
{
    [Fact]
    public Task Requests_AreWritesWhoseOrderShows() => MarkedLines.AssertAsync(Verify.InMachine("""
        readonly HashSet<string> keys = [];
        [Effect] static Task Mail(params string[] to) => null!;
        [Command] public void Put(string key) => keys.Add(key);
        [Command] public void A(CommandContext c) { foreach (var k in keys) c.Send<Auction>(k).Put(""); } // DIKE0005
        [Command] public void B(CommandContext c) { foreach (var k in keys) c.Start(this).Mail(k); } // DIKE0005
        [Command] public void C(CommandContext c) { foreach (var k in keys) c.Cancel(this).Put(k); } // DIKE0005
        [Command] public void D(CommandContext c) => c.Start(this).Mail(keys.ToArray()); // DIKE0005
        [Command] public void E(CommandContext c) { foreach (var k in keys.Order(StringComparer.Ordinal)) c.Send<Auction>(k).Put(k); }
        [Command] public Reply F(CommandContext c) => Reply.Done.Then(_ => c.Send<Auction>("k").Put("")); // DIKE0050
        [Command] public Reply G(CommandContext c) => Reply.Done.Then(_ => { c.Start(this).Mail(); }); // DIKE0050
        [Command] public Reply H(CommandContext c) => Reply.Done.Then(_ => c.Cancel(this).Put("")); // DIKE0050
        [Command] public void I(CommandContext c) { foreach (var k in keys) Tell(c, k); } // DIKE0005
        [Command] public int J(CommandContext c) => keys.ToDictionary(k => k, k => c.Start(this).Mail(k)).Count; // DIKE0005
        static void Tell(CommandContext c, string k) => c.Send<Auction>(k).Put("");
        """));

    [SlowFact]
    public Task Proofs_AllowRequests_AndLookIntoResults() => MarkedLines.AssertAsync(Verify.InMachine("""
        public sealed class Box { public int N; }
        Box? a, b;
        EffectResult<Box> kept;
        [Effect] static Task Mail(Box? box) => null!;
        [Command(Proven = true)] public void A(CommandContext c) { c.Start(this).Mail(a); c.Send<Auction>("k").A(); }
        [Command(Proven = true, Internal = true)] void B(EffectResult<Box> r) { a = r.Value; b = r.Value; } // DIKE0061
        [Command(Proven = true)] public void C() => kept = new(default, a); // DIKE0061
        [Query] public int D() => kept.Value!.N++; // DIKE0052
        """));

    [SlowFact]
    public async Task Send_ToAnotherAssembly_IsJudgedAsAtHome()
    {
        CSharpCompilation library = AnalyzerRun.Generate(OtherAssemblies.Library("""
            [StateMachine] public partial class Account
            {
                [Command(Internal = true)] internal void Put(List<string> notes) { }
                [Effect] static Task Print() => File.WriteAllTextAsync("a", "");
            }
            """));
        string sender = Verify.InMachine("""
            readonly HashSet<string> keys = [];
            readonly List<string> notes = [];
            [Command] public void A(CommandContext c) => c.Send<Account>("k").Put(notes);
            [Command] public void B(CommandContext c) { foreach (var k in keys) c.Send<Account>(k).Put([]); } // DIKE0005
            """);

        await MarkedLines.AssertAsync(sender, library.ToMetadataReference());
        await MarkedLines.AssertAsync(sender, OtherAssemblies.Compiled(library));
        await MarkedLines.AssertAsync(sender, OtherAssemblies.Compiled(library, isReference: true));
        Assert.Equal("DIKE0005", Assert.Single(await OtherAssemblies.BuildAsync(AnalyzerRun.Compile(sender), library)).Id);
    }

    [SlowFact]
    public async Task ContractFile_HoldsAnEffectsSignature_ButNotItsBody()
    {
        using UserProject project = await UserProject.ShippedAsync("""
            [StateMachine] partial class M
            {
                int n;
                [Command] public void Go(CommandContext c) => c.Start(this).Wait(1);
                [Effect(Result = nameof(Done))] static Task<int> Wait(int ms) => Task.FromResult(ms);
                [Command(Internal = true)] void Done(EffectResult<int> r) => n += r.Value;
            }
            """);

        await project.EditAsync("FromResult(ms)", "FromResult(7)");
        await project.EditAsync("n += r", "n -= r");
        await project.AssertSaysAsync("DIKE0023", "command Done");
        await project.EditAsync("int ms", "long ms");
        await project.AssertSaysAsync("DIKE0021", "Wait");
    }
}
