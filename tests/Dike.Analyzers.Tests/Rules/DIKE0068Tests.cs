using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0068Tests
{
    [Theory]
    [InlineData("sealed partial class C { [Command] public int {|DIKE0068:A|}() => 1; [Command] public int B() => 2; }")]
    [InlineData("class C { [Obsolete, Dike.Query] public int {|DIKE0068:A|}() => 1; }")]
    [InlineData("[StateMachine] partial class M { class C { [Command] public int {|DIKE0068:A|}() => 1; } }")]
    public Task Fault_IsFlaggedOnceForItsClass(string source) => Verify.SourceAsync(source);

    [Theory]
    [InlineData("abstract class B { [Command] public int A() => 1; }")]
    [InlineData("[StateMachine] partial class M { [Command] public virtual int A() => 1; } class Double : M { [Command] public override int A() => 2; }")]
    [InlineData("class C { [Command] public int A() => 1; class CommandAttribute : Attribute; }")]
    public Task NearMiss_IsQuiet(string source) => Verify.SourceAsync(source);
}
