using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>What stands between « and » is appended.</summary>
public sealed class DIKE0071Tests
{
    private const string Tickets = "public static class Tickets { public static Guid Next() => Guid.NewGuid(); }";
    private const string Base = "public class B { public Guid Id = Next(); protected static Guid Next() => Guid.NewGuid(); protected static Guid None() => Guid.Empty; }";
    private const string Rest = " public static class Ids { public static Guid Next() => Guid.NewGuid(); } [StateMachine] partial class M { [Command] public void Take(T request) { } }";

    [SampledTheory]
    [InlineData("class T { public int A; «public Guid Z { get; init; } = Guid.NewGuid();» }", "new T() → T.Z → Guid.NewGuid")]
    [InlineData("class T { public Guid A = Ids.Next(); «public Guid Z = Ids.Next();» }", "new T() → T.Z → Ids.Next → Guid.NewGuid")]
    [InlineData("class T { public DateTime A; «public DateTime Z;» public T() { var now = DateTime.UtcNow; A = now; «Z = now;» } }", "new T() → DateTime.UtcNow")]
    [InlineData("class T { public Guid A = Guid.NewGuid(); «public Guid Z; public T() => Z = A;» }", "new T() → T.A → Guid.NewGuid")]
    [InlineData("record T(int A) { «public Guid Z { get; init; } = Ids.Next();» }", "new T() → T.Z → Ids.Next")]
    [InlineData("class T : B<int> { public T() : base(1) { } } public class B<V> { public int A; «public Guid Z = Ids.Next();» protected B(int a) => A = a; }", "Ids.Next")]
    public async Task AppendedMember_IsMadeByChance_IsAnErrorThatRecordingDoesNotEnd(string type, string path)
    {
        using UserProject project = await AppendAsync(type);

        await project.AssertSaysAsync("DIKE0071", "data that lack the appended member {T}.Z get it through ");
        await project.AssertSaysAsync("DIKE0071", path);
        Assert.Equal(DiagnosticSeverity.Error, (await project.DiagnosticsAsync())[0].Severity);
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("class T { public Guid A = Guid.NewGuid(); «public TimeSpan Z = TimeSpan.FromSeconds(1);» }")]
    [InlineData("record T(int A) { public Guid B = Ids.Next(); «public Version Z = new(1, 2);» }")]
    [InlineData("class T { public Guid A; «public int Z;» public T() { A = Ids.Next(); «Z = 1;» } }")]
    [InlineData("class T { public Guid A; «public int Z;» public T() { A = Guid.NewGuid(); «Z = 1;» } }")]
    [InlineData("class T { public T(Guid? a«, int[]? z = null») { A = a ?? Guid.NewGuid(); «Z = z ?? [];» } public Guid? A { get; } «public int[] Z { get; }» }")]
    [InlineData("class T { public T(int a«, int z = 1») { (A, B«, Z») = (a, Guid.NewGuid()«, z»); } public int A { get; } public Guid B; «public int Z { get; }» }")]
    [InlineData("class T { public Guid A; «public TimeSpan Z = TimeSpan.FromSeconds(1);» public T() : this(Guid.NewGuid()) { } T(Guid a) => A = a; }")]
    public async Task OnlyAnOlderMember_IsMadeByChance_IsQuiet(string type)
    {
        using UserProject project = await AppendAsync(type);

        Assert.Empty(await project.DiagnosticsAsync());
    }

    [SlowFact]
    public async Task AppendedMember_IsMadeByALibraryThatCannotBeChecked_IsAnError()
    {
        using UserProject project = await AppendAsync("record T(int A) { «public Guid Z { get; } = Tickets.Next();» }", Tickets);

        await project.AssertSaysAsync("DIKE0071", "Tickets.Next, which cannot be checked");
        Assert.Equal(DiagnosticSeverity.Error, (await project.DiagnosticsAsync())[0].Severity);
    }

    [SlowFact]
    public async Task AppendedMember_IsMadeByAnotherProject_IsFollowedThereInABuild()
    {
        using UserProject project = await AppendAsync("record T(int A) { «public Guid Z { get; } = Tickets.Next();» }", Tickets);

        project.Build(Libraries.OtherAssemblies.Library(Tickets));

        await project.AssertSaysAsync("DIKE0071", "Tickets.Next → Guid.NewGuid, so each replica has another");
    }

    [SlowFact]
    public async Task AppendedMember_IsMadeByAHelperOfABaseClassInAnotherProject_IsFollowedThere()
    {
        using UserProject project = await AppendAsync("class T : B { «public Guid Z = Next();» }", Base);

        project.Build(Libraries.OtherAssemblies.Library(Base));

        await project.AssertSaysAsync("DIKE0071", "T.Z → B.Next → Guid.NewGuid");
    }

    [SlowFact]
    public async Task OnlyAMemberOfABaseClassInAnotherProject_IsMadeByChance_IsQuiet()
    {
        using UserProject project = await AppendAsync("class T : B { «public Guid Z = None();» }", Base);

        project.Build(Libraries.OtherAssemblies.Library(Base));

        Assert.Empty(await project.DiagnosticsAsync());
    }

    private static async Task<UserProject> AppendAsync(string type, string? library = null)
    {
        string[] parts = $"public {type}{Rest}".Split('«', '»');
        string before = string.Concat(parts.Where((_, index) => index % 2 == 0));
        UserProject project = await UserProject.ShippedAsync(before, library is null ? null : Libraries.OtherAssemblies.Compiled(Libraries.OtherAssemblies.Library(library)));
        await project.EditAsync(before, string.Concat(parts));
        Assert.DoesNotContain(await project.DiagnosticsAsync(), diagnostic => diagnostic.Id == "DIKE0021");
        await project.FixAllAsync(new ContractFixProvider());
        return project;
    }
}
