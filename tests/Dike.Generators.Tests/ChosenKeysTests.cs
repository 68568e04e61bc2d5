using System.Reflection;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests;

public sealed class ChosenKeysTests
{
    private static readonly Lazy<Assembly> Built = new(() => Consumer.Of("""
        [StateMachine] public partial class M
        {
            [Query] public int Sum(int keys, int cancellationToken = 2) => keys + cancellationToken;
            [Query] public Reply<int> Among(params int[] all) => all.Length;
        }

        [StateMachine] public partial class Extended { [Query] public int Read() => 0; }
        [StateMachine, StateIndex("Keys", "_name")] public partial class Indexed { private string _name = ""; [Query] public string Read() => _name; }
        [StateMachine(Scope = StateScope.Partition)] public partial class Small { [Query] public int Read() => 0; }

        class Old : ISmallPartitions { public Task<IReadOnlyList<PartitionResult<int>>> ReadAsync(CancellationToken token) => null!; }

        class Fake : ISmallPartitions.IChosenKeys
        {
            public async Task<IReadOnlyList<DikeKeyResult<int>>> ReadAsync(CancellationToken token) => [DikeKeyResult.Missing<int>("a")];
        }

        public static class Use
        {
            public static int Keys(this IExtendedPartitions all, IEnumerable<string> keys) => 0;
            public static int Kept(IDikeClient dike) => dike.ExtendedPartitions().Keys(["a"]);
            public static Task All(IMPartitions all) => Task.WhenAll(all.Keys(["a"]).SumAsync(1), all.Keys(new List<string>()).AmongAsync(1, 2));
            public static object Faked() => ((ISmallPartitions)new Old()).Keys([]);
        }
        """).Load());

    [Theory]
    [InlineData("IMPartitions", true)]
    [InlineData("ISmallPartitions", true)]
    [InlineData("IExtendedPartitions", false)]
    [InlineData("IIndexedPartitions", false)]
    public void Keys_YieldsToAnExtensionMethodOrAnIndex(string client, bool isGenerated) =>
        Assert.Equal(isGenerated, Built.Value.GetType(client)!.GetNestedType("IChosenKeys") is not null);

    [Fact]
    public void Fake_CompilesWithoutKeys_AndSaysWhatItLacks()
    {
        MethodInfo faked = Built.Value.GetType("Use")!.GetMethod("Faked")!;

        var error = Assert.Throws<NotSupportedException>(() => faked.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [], null));

        Assert.StartsWith("Old does not implement Keys", error.Message, StringComparison.Ordinal);
    }
}
