using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests;

/// <summary>Fixes as <c>dotnet format</c> applies them, with nobody there to choose. <c>PackageTests</c> run the real one.</summary>
public sealed class FormatterTests
{
    [SlowFact]
    public async Task FaultsOfShape_AreAllMended_ButNothingIsLeftOutOfTheState()
    {
        using UserProject project = Of("""
            [StateMachine] public partial class A { private Action? done; [Command] public void Out(out int n) => n = 1; [Command] private int One() => 1; [Command] public int Two(in int n) => n; }
            [StateMachine] public abstract partial class B { private static int count; [Command] public async Task<int> Three() => 3; }
            """);

        await project.FormatAsync(new ShapeFixProvider());

        Assert.Equal(["DIKE0012", "DIKE0013"], (await project.DiagnosticsAsync()).Select(said => said.Id).Where(id => id != "DIKE0020").Order());
    }

    [SlowFact]
    public async Task InAnEditor_FixAllMakesOnlyTheChosenKindOfEdit()
    {
        using var project = new UserProject("[StateMachine] public partial class A { [Command] private int One() => 1; [Command] public int Two(in int n) => n; [Command] private int Three() => 3; }");

        await project.FixAllAsync(new ShapeFixProvider());

        await project.AssertSaysAsync("DIKE0013", "Two");
    }

    [Fact]
    public async Task Dictionary_KeepsItsType()
    {
        using UserProject project = Of("[StateMachine] public partial class A { private readonly Dictionary<int, int> all = []; [Command] public int First() => all.First().Key; }");
        string before = await project.SourceAsync();

        await project.FormatAsync(new InsertionOrderFixProvider());

        Assert.Equal(before, await project.SourceAsync());
    }

    [Fact]
    public async Task Contract_IsNotRecorded()
    {
        using UserProject project = Of("[StateMachine] public partial class A { [Command] public int One() => 1; }");

        await project.FormatAsync(new ContractFixProvider());

        await project.AssertSaysAsync("DIKE0020", "'A'");
    }

    private static UserProject Of(string source) => new(source, host: WorkspaceKind.MSBuild);
}
