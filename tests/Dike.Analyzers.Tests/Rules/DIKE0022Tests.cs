using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0022Tests
{
    [Fact]
    public async Task AppendedOneAfterTheOther_KeepTheirIdsAndTheFileItsComments()
    {
        using UserProject project = await UserProject.ShippedAsync(ContractChangesTests.Account);
        project.Write(UserProject.Unshipped, "# for the next release\r\n");
        foreach (string name in (string[])["z", "a"])
        {
            await project.EditAsync("int spare", "int spare, " + name);
            await project.FixAllAsync(new ContractFixProvider());
        }

        Assert.Equal("# for the next release\nAccount state z | 6 | Int32 = initial | default\nAccount state a | 7 | Int32 = initial | default\n", await project.ReadAsync(UserProject.Unshipped));
    }
}
