using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Dike.Cli.Sql;

/// <summary>Runs the tool of the package Dike.Sql on this process's streams. It is a package of its own, because DuckDB is large.</summary>
internal static class SqlProcess
{
    private const int SigInt = 2;
    private const int SigTerm = 15;

    public static async Task<int> RunAsync(string program, string[] arguments, TextWriter errors)
    {
        try
        {
            using Process child = Process.Start(program, arguments);
            using var signals = new StopSignals(signal => PassOn(child, signal == PosixSignal.SIGINT ? SigInt : SigTerm));
            await child.WaitForExitAsync();
            return child.ExitCode;
        }
        catch (Win32Exception error)
        {
            await errors.WriteLineAsync($"{error.Message} Install the tool Dike.Sql again.");
            return ExitCode.Failed;
        }
    }

    /// <summary>Looks beside this program, and then on the PATH. A bare name would also find a file in the current directory.</summary>
    public static string? Find()
    {
        string name = OperatingSystem.IsWindows() ? "dike-sql.exe" : "dike-sql";

        // A native tool is installed as a link into the folder .store, which is beside the other tools.
        string program = Environment.ProcessPath ?? "";
        int store = program.LastIndexOf("/.store/", StringComparison.Ordinal);
        string? beside = store < 0 ? Path.GetDirectoryName(program) : program[..(store + 1)];
        string[] paths = Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? [];
        string?[] folders = [beside, .. paths];
        return folders.Where(Path.IsPathRooted).Select(folder => Path.Join(folder, name)).FirstOrDefault(File.Exists);
    }

    /// <summary>A supervisor signals only this process. A console of Windows tells all of its processes.</summary>
    private static void PassOn(Process child, int signal)
    {
        if (!OperatingSystem.IsWindows() && !child.HasExited)
        {
            _ = Kill(child.Id, signal);
        }
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, int signal);
}
