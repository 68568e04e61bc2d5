using System.Text;

namespace Dike.Planted;

/// <summary>A copy of the repository with all bugs in it. It stays in <c>artifacts</c>, so the next run compiles only what has changed.</summary>
/// <param name="repository">The top of the repository.</param>
/// <param name="cancellationToken">Ends every process that it starts.</param>
internal sealed class PlantedCopy(string repository, CancellationToken cancellationToken)
{
    /// <summary>Names the active bug to a process of the copy.</summary>
    private const string Variable = "DIKE_PLANTED_BUG";

    private const string Solution = "Planted.slnx";

    private static readonly TimeSpan ToolLimit = TimeSpan.FromMinutes(30);

    private readonly string _root = Path.Combine(repository, "artifacts", "planted");

    public async Task<string> CommitAsync() => (await RunToolAsync("git", ["rev-parse", "--short", "HEAD"], repository)).Trim();

    /// <summary>Brings the copy up to date, and builds these projects of <c>tests</c>.</summary>
    /// <exception cref="CatalogueException">A bug does not fit, or the copy does not build.</exception>
    public async Task BuildAsync(IReadOnlyList<Bug> bugs, IEnumerable<string> projects)
    {
        string listed = await RunToolAsync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], repository);
        Dictionary<string, byte[]> files = listed.Split('\0').Distinct().Where(file => File.Exists(Path.Combine(repository, file)))
            .ToDictionary(file => file, file => File.ReadAllBytes(Path.Combine(repository, file)));
        foreach ((string file, string text) in Planting.PlantAll(repository, bugs))
        {
            string project = string.Join('/', file.Split('/').Take(2));
            files[file] = Encoding.UTF8.GetBytes(text);
            files[$"{project}/PlantedBug.cs"] = Encoding.UTF8.GetBytes(Planting.AskedClass(Variable));
        }

        string entries = string.Concat(projects.Select(project => $"<Project Path=\"tests/{project}/{project}.csproj\" />"));
        files[Solution] = Encoding.UTF8.GetBytes($"<Solution>{entries}</Solution>");
        Mirror(files, _root);

        // Planted code need not pass the linter, and a new commit alone should compile nothing.
        string[] arguments =
        [
            "build", Solution, "--nologo", "--verbosity", "quiet", "-nodeReuse:false",
            "-p:Lint=false", "-p:TreatWarningsAsErrors=false", "-p:WarningLevel=0", "-p:EnableSourceControlManagerQueries=false",
        ];
        await RunToolAsync("dotnet", arguments, _root);
    }

    /// <summary>Runs a check with the bug of this id, or without any.</summary>
    public Task<ProcessResult> RunAsync(Check check, string? bug, TimeSpan limit)
    {
        string program = Path.Combine(_root, "tests", check.Project, "bin", "Debug", "net10.0", check.Project);
        Dictionary<string, string> environment = new()
        {
            [Variable] = bug ?? "",
            ["DIKE_TESTS"] = "standard",

            // As in the tests' launch settings: rare collections and a cheaper JIT compiler.
            ["DOTNET_GCgen0size"] = "0x10000000",
            ["DOTNET_EnableWriteXorExecute"] = "0",
        };
        return ChildProcess.RunAsync(program, check.Arguments, _root, environment, limit, cancellationToken);
    }

    /// <summary>Makes a folder hold just these files and its build output. A file that is right already keeps its time.</summary>
    public static void Mirror(IReadOnlyDictionary<string, byte[]> files, string folder)
    {
        foreach (string path in Directory.CreateDirectory(folder).GetFiles("*", SearchOption.AllDirectories).Select(file => file.FullName))
        {
            string file = Path.GetRelativePath(folder, path).Replace('\\', '/');
            if (!files.ContainsKey(file) && !file.Split('/').Any(name => name is "bin" or "obj"))
            {
                File.Delete(path);
            }
        }

        foreach ((string file, byte[] content) in files)
        {
            var target = new FileInfo(Path.Combine(folder, file));
            if (!target.Exists || !content.SequenceEqual(File.ReadAllBytes(target.FullName)))
            {
                target.Directory!.Create();
                File.WriteAllBytes(target.FullName, content);
            }
        }
    }

    private async Task<string> RunToolAsync(string tool, string[] arguments, string directory)
    {
        ProcessResult result = await ChildProcess.RunAsync(tool, arguments, directory, [], ToolLimit, cancellationToken);
        return result.ExitCode == 0 ? result.Output : throw new CatalogueException($"'{tool} {arguments[0]}' fails in {directory}:\n{result.Output}");
    }
}
