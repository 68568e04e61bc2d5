using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests;

public sealed class SubclassContractTests
{
    private const string Base = "public class T { public int A; } ";
    private const string Subclass = Base + "public class S : T { /*new*/ }";

    [SampledTheory(IsSlow = true)]
    [InlineData(Subclass, "T? held;")]
    [InlineData(Subclass, "readonly StateDictionary<int, T> held = [];")]
    [InlineData(Subclass, "[Command] public void Take(List<T> all) { }")]
    [InlineData(Subclass, "[Query] public T Give() => new S();")]
    [InlineData(Subclass, "Deferred<T> ticket; [Command] public Reply<T> Wait() => Reply.Defer(out ticket);")]
    [InlineData("public class T { public int A; /*new*/ } public class S : T { public int B; }", "T? held;")]
    [InlineData(Base + "public abstract class Mid : T; public class S : Mid { /*new*/ }", "T? held;")]
    [InlineData(Base + "public class S : T { public Part? P; } public class Part { public int B; /*new*/ }", "T? held;")]
    [InlineData("public record T<V>(V A); public record S(int A) : T<int>(A) { /*new*/ }", "T<int>? held;")]
    [InlineData("public class T<V> { public V? A; /*new*/ }", "T<(int X, string? Y)>? one; T<(int, string)>? other;")]
    [InlineData("public interface I; public class T : I; public class S : T { /*new*/ }", "I? held;")]
    public async Task TypeGainsMembers_TheContractIsStillChecked(string types, string members)
    {
        using UserProject project = await UserProject.ShippedAsync(
            $$"""{{types}} [StateMachine] public partial class M { {{members}} [Command] public void Set(int number) { } }""");

        await project.EditAsync("/*new*/", "public int Y; public TimeSpan Z = TimeSpan.FromSeconds(1);");
        await project.FixAllAsync(new ContractFixProvider());
        Assert.DoesNotContain(await project.DiagnosticsAsync(), one => one.Id is "DIKE0000" or "DIKE0021" or "DIKE0022");

        await project.EditAsync("int number", "Guid number");
        Assert.Contains(await project.DiagnosticsAsync(), one => one.Id == "DIKE0021");
    }

    [Fact]
    public async Task TupleElementsOfASubclass_ChangePlaces_IsABreak()
    {
        using UserProject project = await UserProject.ShippedAsync(
            Base + "public class S : T { public (int X, int Y) At; } [StateMachine] public partial class M { [Command] public void Set(T t) { } }");

        await project.EditAsync("int X, int Y", "int Y, int X");

        await project.AssertSaysAsync("DIKE0021", "changes its place");
    }
}
