using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Engine;

/// <summary>What machines inherit from an abstract class runs on every replica as their own code does. Its faults are shown where they stand, once, however many machines have it.</summary>
public sealed class BaseClassTests
{
    [Theory]
    [InlineData("private long at; [Command] public long Touch() => at = {|DIKE0001:DateTime.UtcNow|}.Ticks;")]
    [InlineData("private long at = {|DIKE0001:DateTime.UtcNow|}.Ticks; [Command] public long Touch() => at;")]
    [InlineData("private readonly HashSet<string> names = []; [Command] public string[] Touch() => {|DIKE0005:[.. names]|};")]
    public Task BaseClass_WithHandlers_IsFlaggedOnce(string members) => Verify.SourceAsync($$"""
        public abstract class Base { {{members}} }
        [StateMachine] public sealed partial class One : Base { [Command] public void Again() => {|DIKE0056:Touch()|}; }
        [StateMachine] public sealed partial class Two : Base { }
        """);

    [Fact]
    public Task OverriddenHandler_WithoutAnAttributeOfItsOwn_IsAHandler() => Verify.SourceAsync("""
        public abstract class Base { [Command] public abstract long Touch(); [Command] public virtual void Reset() { } }
        [StateMachine] public sealed partial class M : Base
        {
            private long at;
            public override long Touch() => at = {|DIKE0001:DateTime.UtcNow|}.Ticks;
            public override void Reset() => {|DIKE0004:Console.WriteLine(at)|};
        }
        """);

    /// <summary>Editors show nothing in another file than the machine's, and the class may be right for other machines.</summary>
    [SampledTheory]
    [InlineData("private Func<int> rule = () => 1; [Command] public int Touch() => rule();", "DIKE0012")]
    [InlineData("public event Action? Changed; [Command] public void Touch() => Changed?.Invoke();", "DIKE0012")]
    [InlineData("[Command] public void Touch(Stream stream) { }", "DIKE0012")]
    [InlineData("[Command] public Task Touch() => Task.CompletedTask;", "DIKE0011")]
    [InlineData("[Command] public static void Touch() { }", "DIKE0013")]
    public Task MemberOfABaseClass_WrongForTheMachine_IsFlaggedAtTheMachine(string members, string rule) => Verify.SourceAsync(
        $"public abstract class Base {{ {members} }} [StateMachine] public sealed partial class {{|{rule}:M|}} : Base {{ }}");

    [Fact]
    public Task Export_InABaseClass_AnswersForTheFieldsOfAll() => Verify.SourceAsync("""
        public abstract class Base : ISnapshotState<long>
        {
            private long kept;
            [Command] public long Touch() => ++kept + Own;
            protected abstract long Own { get; set; }
            public long Export() => kept + Own;
            public void Import(long snapshot) => (kept, Own) = (snapshot, 0);
        }

        [StateMachine] public sealed partial class M : Base
        {
            private long {|DIKE0015:forgotten|};
            private long own;
            protected override long Own { get => own; set => own = value; }
            [Command] public long Forget() => ++forgotten;
        }
        """);
}
