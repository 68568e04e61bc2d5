using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Engine;

/// <summary>Export and Import of a machine run on every replica, and not equally often: they are handler code, however they are implemented.</summary>
public sealed class SnapshotMethodsTests
{
    [SampledTheory]
    [InlineData("public long Export() => {|DIKE0001:DateTime.UtcNow|}.Ticks; public void Import(long snapshot) => value = snapshot;")]
    [InlineData("public long Export() => value; public void Import(long snapshot) => value = snapshot + {|DIKE0002:Random.Shared|}.Next(6);")]
    [InlineData("long ISnapshotState<long>.Export() => {|DIKE0001:DateTime.UtcNow|}.Ticks; void ISnapshotState<long>.Import(long snapshot) => value = snapshot;")]
    [InlineData("public long Export() => value; public void Import(long snapshot) { value = snapshot; {|DIKE0004:Console.WriteLine(value)|}; }")]
    [InlineData("public long Export() => {|DIKE0001:Now()|}; private static long Now() => DateTime.UtcNow.Ticks; public void Import(long snapshot) { }")]
    public Task Code_OfASnapshot_IsHandlerCode(string members) => Verify.SourceAsync(Machine("long", members));

    [Fact]
    public Task Overrides_OfThoseOfABaseClass_AreHandlerCode() => Verify.SourceAsync("""
        public abstract class Base : ISnapshotState<long> { public abstract long Export(); public virtual void Import(long snapshot) { } }
        [StateMachine]
        public sealed partial class M : Base
        {
            public override long Export() => {|DIKE0001:DateTime.UtcNow|}.Ticks;
            public override void Import(long snapshot) => _ = {|DIKE0001:DateTime.UtcNow|};
        }
        """);

    /// <summary>The handler that calls it is not reported a second time.</summary>
    [Fact]
    public Task Export_CalledByAHandlerToo_IsFlaggedOnce() => Verify.SourceAsync(Machine(
        "long", "public long Export() => {|DIKE0001:DateTime.UtcNow|}.Ticks; public void Import(long snapshot) => value = snapshot; [Query] public long Show() => Export();"));

    /// <summary>A list made of a hash collection has another order on a replica that was restored: its state would be taken for a wrong one.</summary>
    [Theory]
    [InlineData("private readonly HashSet<string> names = []; public string[] Export() => {|DIKE0005:[.. names]|}; public void Import(string[] snapshot) => names.UnionWith(snapshot);")]
    [InlineData("private readonly Dictionary<string, int> names = []; public string[] Export() => {|DIKE0005:names.Keys.ToArray()|}; public void Import(string[] snapshot) { }")]
    public Task Export_OfAHashCollectionsOrder_IsFlagged(string members) => Verify.SourceAsync(Machine("string[]", members));

    [SampledTheory]
    [InlineData("string[]", "private readonly HashSet<string> names = []; public string[] Export() => [.. names.Order(StringComparer.Ordinal)]; public void Import(string[] snapshot) => names.UnionWith(snapshot);")]
    [InlineData("HashSet<string>", "private readonly HashSet<string> names = []; public HashSet<string> Export() => names; public void Import(HashSet<string> snapshot) => names.UnionWith(snapshot);")]
    [InlineData("long", "private readonly Func<long, long> twice = n => 2 * n; public event Action? Changed; public long Export() => twice(value); public void Import(long snapshot) { value = snapshot / 2; Changed?.Invoke(); }")]
    [InlineData("long", "public long Export() => value; public void Import(long snapshot) => value = snapshot; public DateTime Export(int other) => DateTime.UtcNow;")]
    public Task Code_ThatReplicasRunAlike_IsQuiet(string snapshot, string members) => Verify.SourceAsync(Machine(snapshot, members));

    private static string Machine(string snapshot, string members) => $$"""
        [StateMachine]
        public sealed partial class M : ISnapshotState<{{snapshot}}>
        {
            [Transient] private long value;
            [Command] public void Add(long n) => value += n;
            {{members}}
        }
        """;
}
