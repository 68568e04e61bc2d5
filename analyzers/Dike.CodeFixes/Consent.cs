using Microsoft.CodeAnalysis;

namespace Dike.CodeFixes;

/// <summary>
/// Some fixes give up stored data, or silence a report that somebody has to read. In an editor a person chooses them. <c>dotnet format</c> applies whatever is offered, in hooks and pipelines,
/// so there they are not.
/// </summary>
internal static class Consent
{
    /// <summary>Set by the target <c>RecordContracts</c> of <c>Dike.targets</c>.</summary>
    private const string RecordingKey = "build_property.DikeIsRecording";

    public static bool IsChosenByHand(Project project) => project.Solution.Workspace.Kind != WorkspaceKind.MSBuild;

    public static bool MayRecord(Project project) =>
        IsChosenByHand(project) || (project.AnalyzerOptions.AnalyzerConfigOptionsProvider.GlobalOptions.TryGetValue(RecordingKey, out string? value) && value == "true");
}
