namespace Dike.Node;

/// <summary>What is wrong with one setting.</summary>
/// <param name="Path">The setting, as <c>Dike:Node:Name</c>.</param>
/// <param name="Reason">The rest of a sentence that starts with the path: the value and what to do.</param>
internal sealed record SettingProblem(string Path, string Reason)
{
    public override string ToString() => $"{Path} {Reason}.";
}
