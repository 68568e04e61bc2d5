using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0021Tests
{
    [Fact]
    public async Task ShippedAndRemoved_NameAndIdAreRetired()
    {
        using UserProject project = await UserProject.ShippedAsync(ContractChangesTests.Account);
        await project.EditAsync("private int spare;", "private int other;");
        await project.FixAllAsync(new ContractFixProvider());
        Assert.Equal("*RETIRED* Account state spare | 3 | Int32\nAccount state other | 5 | Int32 = initial | default\n", await project.ReadAsync(UserProject.Unshipped));

        await project.EditAsync("other;", "other, spare;");

        await project.AssertSaysAsync("DIKE0021", "state spare has a retired name");
    }

    [Fact]
    public async Task RenamedInSourceAndFile_IsQuiet()
    {
        using UserProject project = await UserProject.ShippedAsync(ContractChangesTests.Account);
        await project.EditAsync("spare", "aside");
        project.Write(UserProject.Shipped, (await project.ReadAsync(UserProject.Shipped)).Replace("spare", "aside", StringComparison.Ordinal));

        Assert.Empty(await project.DiagnosticsAsync());
    }

    [Fact]
    public async Task DefaultOfWhatWasAppendedChanges_IsReportedAtTheHandler()
    {
        using UserProject project = await UserProject.ShippedAsync(ContractChangesTests.Account);
        await project.EditAsync("long amount", "long amount, int fee = 1");
        await project.FixAllAsync(new ContractFixProvider());

        await project.EditAsync("fee = 1", "fee = 2");

        await project.AssertSaysAsync("DIKE0021", "the default of parameter fee of Deposit changes from 1 to 2");
        Assert.StartsWith("Deposit(", (await project.SourceAsync())[(await project.DiagnosticsAsync())[0].Location.SourceSpan.Start..], StringComparison.Ordinal);
    }
}
