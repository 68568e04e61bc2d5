using System.Reflection;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests;

public sealed class WatchTests
{
    private static readonly Lazy<Assembly> Built = new(() => Consumer.Of("""
        [StateMachine] public partial class M
        {
            [Query] public int Sum(int a, int cancellationToken = 2) => a + cancellationToken;
            [Query("one")] public int Sum(int a) => a;
            [Query] public Reply<int> Count(params int[] all) => all.Length;
            [Query] public int List() => 0;
            [Query] public int Polled() => 0;
            [Query] public int Pulled() => 0;
            [Command] public void WatchList() { }
        }

        [StateMachine] public partial class Small { [Query] public int Read() => 0; }
        class Fake : ISmall { public Task<int> ReadAsync(CancellationToken token) => Task.FromResult(1); }

        public static class Use
        {
            public static IAsyncEnumerable<int> Watch(IDikeClient dike, CancellationToken token) =>
                dike.M("k").WatchSumAsync(3, 4, token).Concat(dike.M("k").WatchSumAsync(3)).Concat(dike.M("k").WatchCountAsync(0, 0));
            public static Task WatchPolledAsync(this IM m) => m.WatchPulledAsync();
            extension(global::IM m) { public Task WatchPulledAsync() => m.WatchListAsync(); }
            public static object Faked() => ((ISmall)new Fake()).WatchReadAsync();
        }
        """).Load());

    [Fact]
    public async Task Watch_PassesTheQuerysArguments_AndTheToken()
    {
        var client = new LoopbackClient(MachineProbe.Of(Built.Value, "M"));
        CancellationToken token = TestContext.Current.CancellationToken;

        Assert.Equal([7, 3, 2], await ((IAsyncEnumerable<int>)Use("Watch", client, token)).ToListAsync(token));
        Assert.Equal(token, client.Calls[0].CancellationToken);
    }

    [Fact]
    public void HandlersAndExtensionMethods_KeepTheirNames()
    {
        Type client = Built.Value.GetType("IM")!;

        Assert.Equal(typeof(Task), client.GetMethod("WatchListAsync")!.ReturnType);
        Assert.Null(client.GetMethod("WatchPolledAsync") ?? client.GetMethod("WatchPulledAsync"));
    }

    [Fact]
    public void Fake_CompilesWithoutWatches_AndSaysWhatItLacks() => Assert.StartsWith(
        "Fake does not implement WatchReadAsync", Assert.Throws<NotSupportedException>(() => Use("Faked")).Message, StringComparison.Ordinal);

    private static object Use(string method, params object[] arguments) =>
        Built.Value.GetType("Use")!.GetMethod(method)!.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
}
