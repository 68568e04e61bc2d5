using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0081Tests
{
    [Fact]
    public Task Effect_MayDoAnything_ButNoHandlerMayCallIt() => MarkedLines.AssertAsync(Verify.InMachine("""
        static readonly System.Net.Http.HttpClient Http = new();
        static Task<string> Get() => Http.GetStringAsync($"{DateTime.Now}{Guid.NewGuid()}");
        [Effect] static async Task Fetch(EffectContext e) { e.Services.GetService(typeof(int)); e.Logger.LogError(await Get()); }
        [Effect] static Task Again(EffectContext e) => Fetch(e);
        [Command] public Guid A(CommandContext c) => c.Start(this).Fetch();
        [Command] public Reply B() => Reply.Done.Then(async _ => await Fetch(null!));
        [Command] public void C() => Fetch(null!); // DIKE0081 context.Start(this).Fetch(...)
        [Query] public int D() => Helper(); // DIKE0081
        int Helper() { _ = Fetch(null!); return 1; }
        [Command(Internal = true)] void E() => File.Delete("a"); // DIKE0004 [Effect]
        [Command] public async Task F() => await Task.Yield(); // DIKE0011 [Effect]
        """));
}
