using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0020Tests
{
    [Fact]
    public async Task RecordedAndNotShipped_IsQuiet()
    {
        using UserProject project = await UserProject.ShippedAsync("[StateMachine] partial class A;");
        project.Write(UserProject.Shipped, "");
        project.Write(UserProject.Unshipped, "A machine | key | 1 | 1\n");
        Assert.Empty(await project.DiagnosticsAsync());
    }

    [Fact]
    public async Task NoFiles_FixAllMakesThemWithAllMachines()
    {
        using var project = new UserProject("[StateMachine] partial class B { int z; long[] a = []; [Command] public int F(string? s) => z; } [StateMachine] partial class A;");
        Assert.Equal(["DIKE0020", "DIKE0020"], (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id));

        await project.FixAllAsync(new ContractFixProvider());

        Assert.Empty(await project.ReadAsync(UserProject.Shipped));
        Assert.Equal(
            "A machine | key | 1 | 1\nB machine | key | 1 | 1\nB command F | f67ab10a | (s: String?) | Int32 | 4e4c4d8d\nB state a | 1 | list<Int64>\nB state z | 2 | Int32\n",
            await project.ReadAsync(UserProject.Unshipped));
    }
}
