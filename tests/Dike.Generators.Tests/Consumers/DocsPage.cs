using System.Runtime.CompilerServices;

namespace Dike.Generators.Tests.Consumers;

/// <summary>The pages whose examples users copy. Paths are relative to the repository.</summary>
internal static class DocsPage
{
    public static IEnumerable<string> All =>
    [
        "README.md", "docs/errors.md", "docs/operations/backup.md", "docs/operations/import.md", "docs/operations/monitor.md",
        "docs/operations/postgresql.md", "docs/operations/secure.md", .. In("docs/reference"), .. In("docs/start"), .. In("docs/guides"),
        .. PackageReadmesIn("src"), .. PackageReadmesIn("generators"),
    ];

    public static string[] Blocks(string page, string language = "csharp") => BlocksIn(Read(page), language);

    public static string Read(string path) => File.ReadAllText(PathOf(path)).ReplaceLineEndings("\n");

    public static string[] BlocksIn(string text, string language = "csharp") =>
        [.. text.Split($"```{language}\n").Skip(1).Select(part => part.Split("```")[0])];

    /// <summary>The only example that contains <paramref name="text"/>.</summary>
    public static string ExampleWith(string text) =>
        All.SelectMany(page => Blocks(page)).Single(block => block.Contains(text, StringComparison.Ordinal));

    private static IEnumerable<string> In(string folder) =>
        Directory.GetFiles(PathOf(folder), "*.md").Select(path => $"{folder}/{Path.GetFileName(path)}");

    private static IEnumerable<string> PackageReadmesIn(string folder) =>
        Directory.GetDirectories(PathOf(folder)).Select(project => $"{folder}/{Path.GetFileName(project)}/PACKAGE.md")
            .Where(page => File.Exists(PathOf(page)));

    private static string PathOf(string path, [CallerFilePath] string file = "") => Path.Combine(Path.GetDirectoryName(file)!, "../../..", path);
}
