using Dike.Analyzers.Tests.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0110Tests
{
    [Fact]
    public Task WrongReplyCommand_SaysTheFix() => MarkedLines.AssertAsync(Verify.InMachine("""
        [Command] public Reply<long> Get(CommandContext c, int n) => n;
        [Command("text")] public int Get(string s) => 1;
        [Command] public void Put() { }
        [Command] public void Open(AskResult r) { }
        [Command(Internal = true)] void Plain(AskResult r) { }
        [Command(Internal = true)] internal void Got(CommandContext c, AskResult<int> r) { }
        [Command("old", Internal = true)] void Renamed(AskResult r) { }
        [Command] public void A(CommandContext c) => c.Ask<Auction>("k", "None").Get(1); // DIKE0110 void None(AskResult<long> result)
        [Command] public void B(CommandContext c) => c.Ask<Auction>("k", nameof(Got)).Get(1); // DIKE0110 must take one AskResult<long>
        [Command] public void C(CommandContext c) => c.Ask<Auction>("k", nameof(Got)).Put(); // DIKE0110 must take one AskResult,
        [Command] public void D(CommandContext c) => c.Ask<Auction>("k", nameof(Open)).Put(); // DIKE0110 Internal = true
        [Command] public void E(CommandContext c) => c.Ask<Auction>(reply: nameof(Renamed), key: "k").Put(); // DIKE0110 pass "old"
        [Command] public Guid F(CommandContext c) => c.Ask<Auction>("k", nameof(Got)).Get("");
        [Command] public Guid G(CommandContext c) => c.Ask<Auction>("k", nameof(Plain)).Get(1);
        [Command(Proven = true)] public Guid H(CommandContext c) => c.Ask<Auction>("k", "old").Put();
        static class Helper { static void I(CommandContext c) => c.Ask<Auction>("k", nameof(Got)).Get(1); } // DIKE0110 AskResult<long>
        """));

    [SlowFact]
    public Task Request_IsJudgedLikeAMessage() => MarkedLines.AssertAsync(Verify.InMachine("""
        readonly HashSet<string> keys = [];
        [Command] public void Put(string key) => keys.Add(key);
        [Command(Internal = true)] void Done(AskResult r) { }
        [Command] public void A(CommandContext c) { foreach (var k in keys) c.Ask<Auction>(k, "Done").Put(""); } // DIKE0005
        [Command] public int B(CommandContext c) => keys.ToDictionary(k => k, k => c.Ask<Auction>(k, "Done").Put(k)).Count; // DIKE0005
        [Command] public Reply C(CommandContext c) => Reply.Done.Then(_ => { c.Ask<Auction>("k", "Done").Put(""); }); // DIKE0050
        [Command] public void D(CommandContext c) { c.Ask<Auction>("k", "Done"); } // DIKE0082
        """));

    [SlowFact]
    public async Task Request_ToAnotherAssembly_HasItsCommands()
    {
        CSharpCompilation library = AnalyzerRun.Generate(OtherAssemblies.Library("""
            namespace Bank { [StateMachine] public partial class Account
            {
                [Command] public long Get(DayOfWeek @in = DayOfWeek.Friday) => 1;
                [Command, Obsolete("gone", true)] public void Old() { }
                [Command(Internal = true)] internal int Put(List<string?> notes) => 1;
            } }
            """));
        string asker = Verify.InMachine("""
            [Command(Internal = true)] void Got(AskResult<int> r) { }
            [Command] public Guid A(CommandContext c) => c.Ask<Bank.Account>("k", nameof(Got)).Put([null]);
            [Command] public Guid B(CommandContext c) => c.Ask<Bank.Account>("k", nameof(Got)).Get(); // DIKE0110 AskResult<long>
            """);

        await MarkedLines.AssertAsync(asker, library.ToMetadataReference());
        await MarkedLines.AssertAsync(asker, OtherAssemblies.Compiled(library, isReference: true));
    }
}
