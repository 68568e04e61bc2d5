using System.ComponentModel;
using System.Diagnostics;

namespace Dike.Cli.Dev;

/// <summary>The user's built host. Nodes run the assembly itself, because a signal to <c>dotnet run</c> would not reach them.</summary>
/// <param name="Assembly">Its full path.</param>
/// <param name="ContentRoot">Its working directory, where it finds appsettings.json.</param>
internal sealed record HostProgram(string Assembly, string ContentRoot)
{
    /// <exception cref="UsageException">The path names no program.</exception>
    /// <exception cref="IOException">The build failed.</exception>
    public static async Task<HostProgram> BuildAsync(string path, string configuration, CancellationToken cancellationToken)
    {
        string[] found = Directory.Exists(path) ? Directory.GetFiles(path, "*.csproj") : File.Exists(path) ? [path] : [];
        if (found is not [string file] || Path.GetExtension(file) is not (".csproj" or ".dll"))
        {
            throw new UsageException($"--project '{path}': expected a .csproj file, a directory with exactly one, or a built .dll.");
        }

        file = Path.GetFullPath(file);
        string assembly = Path.GetExtension(file) == ".dll" ? file : await CompileAsync(file, configuration, cancellationToken);
        return File.Exists(Path.ChangeExtension(assembly, ".runtimeconfig.json"))
            ? new HostProgram(assembly, Path.GetDirectoryName(file)!)
            : throw new UsageException($"'{file}' is a library or has several target frameworks. Name the host that calls AddDike, or its .dll.");
    }

    public static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception error)
        {
            throw new IOException($"{error.Message}. Put the .NET SDK's 'dotnet' on the PATH.", error);
        }
    }

    private static async Task<string> CompileAsync(string project, string configuration, CancellationToken cancellationToken)
    {
        string result = Path.GetTempFileName();
        try
        {
            string[] arguments = ["build", project, "-c", configuration, "-t:Build", "-getProperty:TargetPath", $"-getResultOutputFile:{result}"];

            // The build must not read what the user types for the cluster.
            using Process build = Start(new("dotnet", arguments) { WorkingDirectory = Path.GetDirectoryName(project), RedirectStandardInput = true });
            build.StandardInput.Close();
            await using (cancellationToken.Register(build.Kill))
            {
                await build.WaitForExitAsync(CancellationToken.None);
            }

            string assembly = (await File.ReadAllTextAsync(result, cancellationToken)).Trim();
            return build.ExitCode == 0 ? assembly : throw new IOException("The build failed, so no node was touched. Fix the errors above.");
        }
        finally
        {
            File.Delete(result);
        }
    }
}
