using System.Diagnostics;
using System.Reflection;
using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>A project that the AppHost knows only by its path. It is built once, because a build for each node would write the same files.</summary>
internal sealed class NodeProject(IDistributedApplicationBuilder builder, string path)
{
    // Only AddProject<T> can suppress Aspire's build, and it creates the metadata without arguments.
    private static readonly ThreadLocal<string> Adding = new();

    private readonly string _file = Find(Path.GetFullPath(path.Replace('\\', '/'), builder.AppHostDirectory));

    public ProjectResource AddNode(string name)
    {
        Adding.Value = _file;
        return builder.AddProject<Prebuilt>(name).Resource;
    }

    public async Task BuildAsync(CancellationToken cancellationToken)
    {
        // Aspire runs projects in the AppHost's configuration.
        string configuration = builder.AppHostAssembly?.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration ?? "Debug";

        // A reused MSBuild process can keep the output open.
        using Process build = Process.Start(new ProcessStartInfo("dotnet", ["build", _file, "-c", configuration, "-v", "quiet", "-nodeReuse:false"])
        {
            WorkingDirectory = Path.GetDirectoryName(_file),
            RedirectStandardOutput = true,
        })!;
        using CancellationTokenRegistration stop = cancellationToken.Register(() => build.Kill(entireProcessTree: true));
        string output = await build.StandardOutput.ReadToEndAsync(CancellationToken.None).ConfigureAwait(false);
        await build.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (build.ExitCode != 0)
        {
            throw new DistributedApplicationException($"No Dike node was started, because {_file} does not build:{Environment.NewLine}{output}");
        }
    }

    private static string Find(string path)
    {
        string[] files = Directory.Exists(path) ? Directory.GetFiles(path, "*.??proj") : [path];
        return files is [var file] && file.EndsWith("proj", StringComparison.OrdinalIgnoreCase) && File.Exists(file)
            ? file
            : throw new DistributedApplicationException(
                $"{path} is neither a project file nor a directory with exactly one. Pass AddDikeCluster a path relative to the AppHost project.");
    }

    private sealed class Prebuilt : IProjectMetadata
    {
        public string ProjectPath { get; } = Adding.Value!;

        public bool SuppressBuild => true;
    }
}
