using Dike.Settings;

namespace Dike.Node.Hosting;

/// <summary>Finds the settings that 'dike dev' has given a node, and that the application has replaced.</summary>
internal static class DevSettings
{
    /// <summary>The environment variable that 'dike dev' sets for its nodes.</summary>
    public const string Marker = "DIKE_DEV";

    private const string Advice = "Remove the code or the setting that replaces it. A value for production belongs in appsettings.Production.json";

    /// <summary>Notes each as a problem of the options. Call it before the options are validated.</summary>
    public static void Check(DikeNodeOptions options, Func<string, string?> environment)
    {
        if (environment(Marker) is null || options is { Node: null } or { Cluster: null })
        {
            return;
        }

        // The tool adds nodes to a running one, in any environment.
        options.GrowsWithoutSeeds = true;
        (string Path, string? Value)[] settings =
        [
            ("Dike:Node:Name", options.Node.Name),
            ("Dike:Node:Listen", options.Node.Listener?.Address ?? options.Node.Listen),
            ("Dike:Node:Advertise", options.Node.Advertise),
            ("Dike:Node:DataDirectory", options.Node.DataDirectory),
            ("Dike:Cluster:Seeds", string.Join(',', options.Cluster.Seeds.SelectMany(SettingText.SplitList).Distinct())),
        ];
        foreach ((string path, string? value) in settings)
        {
            if (environment(path.Replace(":", "__", StringComparison.Ordinal)) is not { } given || given == value)
            {
                continue;
            }

            string reason = $"is {SettingText.Quote(value)}, but 'dike dev' has given this node {SettingText.Quote(given)}. {Advice}";
            options.ReadProblems.Add(new SettingProblem(path, reason));
        }
    }
}
