using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0021Tests
{
    [SlowFact]
    public async Task ShippedAndRemoved_NameAndIdAreRetired()
    {
        using UserProject project = await UserProject.ShippedAsync(ContractChangesTests.Account);
        await project.EditAsync("private int spare;", "private int other;");
        await project.FixAllAsync(new ContractFixProvider());
        Assert.Equal("*RETIRED* Account state spare | 3 | Int32\nAccount state other | 6 | Int32 = initial | default\n", await project.ReadAsync(UserProject.Unshipped));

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

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Payment(string Source, string Destination, int Value)", "DIKE0021")]
    [InlineData("Payment(string From, string Target, int Value)", "DIKE0022")]
    [InlineData("Payment(string From, string Target, int Worth)", "DIKE0022")]
    public async Task TypeAndMembersAreRenamed_IsABreakIfTheyMayChangePlaces(string after, string id)
    {
        Assert.Contains("| type renamed, and members of one type with it, in the source alone | incompatible |", File.ReadLines(Repository.PathOf("docs/reference/contracts.md")));
        using UserProject project = await UserProject.ShippedAsync("public record Transfer(string From, string Title, int Value); [StateMachine] partial class M { public List<Transfer> All = []; }");

        await project.EditAsync("Transfer(string From, string Title, int Value)", after);
        await project.EditAsync("Transfer", "Payment");

        Assert.Equal([id], (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Distinct());
    }

    [SlowFact]
    public async Task TypeAndMembersOfTypesThatAreAlikeAreRenamed_IsABreak()
    {
        using UserProject project = await UserProject.ShippedAsync("record Net(int V); record Tax(int V); record Order(Net Amount, Tax Duty); [StateMachine] partial class M { Order? one; }");

        await project.EditAsync("Order(Net Amount, Tax Duty)", "Order(Net Subtotal, Tax Levy)");
        await project.EditAsync("Order", "Invoice");

        await project.AssertSaysAsync("DIKE0021", "member {Invoice}.Levy gets what was Amount");
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("Cash, Cheque", "DIKE0021")]
    [InlineData("Cash, Cheque, Card", "DIKE0021")]
    [InlineData("Cash, Cheque = 2", "DIKE0022")]
    [InlineData("Cash, Card", "DIKE0022")]
    [InlineData("Cash, Coins = 0", "DIKE0022")]
    public async Task ValueOfAnEnumWasRetired_NoOtherNameGetsIt(string names, string id)
    {
        using UserProject project = await UserProject.ShippedAsync(ContractChangesTests.Account);
        await project.EditAsync("{ Cash, Card }", "{ Cash }");
        await project.FixAllAsync(new ContractFixProvider());

        await project.EditAsync("{ Cash }", $"{{ {names} }}");

        await project.AssertSaysAsync(id, "{Kind}");
        await project.FixAllAsync(new ContractFixProvider());
        Assert.Empty(await project.DiagnosticsAsync());
    }

    [SampledTheory]
    [InlineData("[Command] public void Put(int n, List<(int A, int B)[]> all) { }", "command Put")]
    [InlineData("[Query] public (int, (int A, int B))? Get() => null;", "query Get")]
    [InlineData("public Box<(int A, int B)>? Held; public record Box<T>(T Value);", "state Held")]
    [InlineData("public Pair? Held; public record Pair((int A, int B) Both);", "member {M.Pair}.Both")]
    [InlineData("public (int A, int B) Export() => default; public void Import((int A, int B) state) { }", "snapshot")]
    public async Task ElementsOfATupleAreReordered_IsABreakWhereverItStands(string members, string place)
    {
        using UserProject project = await UserProject.ShippedAsync($"[StateMachine] public partial class M {(place == "snapshot" ? ": ISnapshotState<(int A, int B)>" : "")} {{ {members} }}");

        await project.EditAsync("int A, int B", "int B, int a");

        await project.AssertSaysAsync("DIKE0021", $"element A of a tuple in {place} changes its place");
    }

    [Fact]
    public async Task File_LacksTheNamesInATuple_AsksForThem()
    {
        const string Line = "Account tuples state sums | Debit, Credit\n";
        using UserProject project = await UserProject.ShippedAsync(ContractChangesTests.Account);

        project.Write(UserProject.Shipped, (await project.ReadAsync(UserProject.Shipped)).Replace(Line, "", StringComparison.Ordinal));

        await project.AssertSaysAsync("DIKE0022", "tuples have names, which the file lacks");
        await project.FixAllAsync(new ContractFixProvider());
        Assert.Equal(Line, await project.ReadAsync(UserProject.Unshipped));
    }

    [SlowFact]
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
