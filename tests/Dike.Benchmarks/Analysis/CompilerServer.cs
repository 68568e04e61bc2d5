using System.Diagnostics;
using System.Reflection;

namespace Dike.Benchmarks.Analysis;

/// <summary>The SDK's compiler as a build runs it: in a server process that stays warm. This one is the benchmark's own, and ends with it, or by itself soon after.</summary>
/// <param name="isSteady">Whether all its code is optimized when it first runs, which takes half a minute. Otherwise it is still getting faster after many minutes.</param>
internal sealed class CompilerServer(bool isSteady) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dike-compile-");
    private bool _isStarted;

    /// <summary>On Unix it is a file beside the folder, so it cannot have the same name.</summary>
    private string Pipe => _folder.Name + "-pipe";

    /// <summary>A folder that the project file has named.</summary>
    public static string FolderOf(string name) => typeof(CompilerServer).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(one => one.Key == name).Value!;

    /// <returns>The path of the file.</returns>
    public string Write(string name, ReadOnlySpan<byte> content)
    {
        string path = Path.Combine(_folder.FullName, name);
        File.WriteAllBytes(path, content);
        return path;
    }

    /// <summary>Compiles, and makes sure that it has said what it should.</summary>
    /// <returns>Seconds.</returns>
    public double Compile(IEnumerable<string> arguments, string expected)
    {
        File.WriteAllLines(Path.Combine(_folder.FullName, "arguments"), arguments);
        long start = Stopwatch.GetTimestamp();
        string said = Run("csc.dll", $"-shared:{Pipe}", "-keepalive:60", "-nologo", "-noconfig", "-target:library", "-nullable:enable", "-debug:portable", "-out:Shop.dll", "@arguments");
        return said.Contains(expected, StringComparison.Ordinal) && !said.Contains("AD0001", StringComparison.Ordinal)
            ? Stopwatch.GetElapsedTime(start).TotalSeconds
            : throw new BenchmarkException($"The compiler was to say '{expected}', and said: {said}");
    }

    public void Dispose()
    {
        Run("VBCSCompiler.dll", $"-pipename:{Pipe}", "-shutdown");
        _folder.Delete(recursive: true);
    }

    private string Run(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(FolderOf("Compiler"), program), .. arguments]) { WorkingDirectory = _folder.FullName, RedirectStandardOutput = true };
        start.Environment["TMPDIR"] = _folder.FullName;

        if (isSteady && !_isStarted)
        {
            // The first client starts the server and hands these on.
            (start.Environment["DOTNET_TieredCompilation"], start.Environment["DOTNET_ReadyToRun"], _isStarted) = ("0", "0", true);
        }

        using Process process = Process.Start(start)!;
        string said = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? said : throw new BenchmarkException($"{program} has failed: {said}");
    }
}
