using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests;

/// <summary>Whole machines as a backend has them, with the generator beside the analyzers. They are right, so nothing may be said but that their contracts are not recorded, and which commands could be marked as proven.</summary>
public sealed class RealisticMachinesTests
{
    private static readonly string Folder = Repository.PathOf("tests/Dike.Analyzers.Tests/Machines");

    public static TheoryData<string> Machines { get; } = [.. Directory.GetFiles(Folder).Select(file => Path.GetFileName(file)).Order()];

    [SampledTheory]
    [MemberData(nameof(Machines))]
    public async Task Machine_IsQuiet(string file)
    {
        using var project = new UserProject(await File.ReadAllTextAsync(Path.Combine(Folder, file), TestContext.Current.CancellationToken));

        Diagnostic[] said = [.. await project.DiagnosticsAsync()];

        Assert.True(said is [{ Id: "DIKE0020" }], string.Join('\n', said.AsEnumerable()));
    }

    [SampledTheory(IsSlow = true)]
    [MemberData(nameof(Machines))]
    public async Task Machine_WithAllMarksThatAreOffered_IsQuiet(string file)
    {
        using var project = new UserProject(await File.ReadAllTextAsync(Path.Combine(Folder, file), TestContext.Current.CancellationToken), AnalyzerRun.WithProofs);
        if ((await project.DiagnosticsAsync()).Any(said => said.Id == "DIKE0064"))
        {
            await project.FixAllAsync(new DIKE0064Fix());
        }

        Assert.Equal(["DIKE0020"], (await project.DiagnosticsAsync()).Select(said => said.Id));
    }
}
