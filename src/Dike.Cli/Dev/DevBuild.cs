namespace Dike.Cli.Dev;

/// <summary>A copy of the host's output directory, which no later build overwrites.</summary>
/// <param name="Number">Counts from 1.</param>
/// <param name="Program">The copied assembly, with the original content root.</param>
/// <param name="Hash">Covers the copied files and the settings files.</param>
internal sealed record DevBuild(int Number, HostProgram Program, string Hash)
{
    public const string SettingsFiles = "appsettings*.json";

    public string Folder => Path.GetDirectoryName(Program.Assembly)!;

    /// <summary>Whether the copy is also the content root, so that the host reads the settings that it had when it was built.</summary>
    public bool UsesCopiedSettings { get; init; }

    public bool HaveSettingsChanged() => !SettingsIn(Folder).SequenceEqual(SettingsIn(Program.ContentRoot));

    public override string ToString() => $"build {Number}{(UsesCopiedSettings ? " with its earlier settings" : "")}";

    private static IEnumerable<string> SettingsIn(string folder) =>
        Directory.GetFiles(folder, SettingsFiles).Order(StringComparer.Ordinal).Select(File.ReadAllText);
}
