using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0025Tests
{
    [Theory]
    [InlineData("namespace A { [StateMachine] public partial class {|DIKE0025:Cart|}; } namespace B { [StateMachine] public partial class {|DIKE0025:Cart|}; }")]
    [InlineData("[StateMachine] public partial class {|DIKE0025:Cart|}; [StateMachine(\"Cart\")] public partial class {|DIKE0025:Basket|}; [StateMachine] public partial class Till;")]
    [InlineData("namespace A { [StateMachine] public partial class Cart; } namespace B { [StateMachine(\"Basket\")] public partial class Cart; }")]
    public Task WireName_IsReportedWhereTwoHaveIt(string source) => Verify.SourceAsync(source);

    [Fact]
    public async Task SecondMachine_BesideARecordedOne_IsNotHeldAgainstItsContract()
    {
        using UserProject project = await UserProject.ShippedAsync("[StateMachine] public partial class Cart { [Command] public void Add(int n) { } } /**/");

        await project.EditAsync("/**/", "[StateMachine(\"Cart\")] public partial class Basket { [Command] public void Drop() { } }");

        Assert.Equal(["DIKE0025", "DIKE0025"], (await project.DiagnosticsAsync()).Select(said => said.Id));
    }
}
