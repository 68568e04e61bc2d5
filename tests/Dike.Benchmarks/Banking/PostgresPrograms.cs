using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;

namespace Dike.Benchmarks.Banking;

/// <summary>Runs the programs of one PostgreSQL installation in a private directory.</summary>
internal sealed class PostgresPrograms(string binaries, string directory)
{
    private const string DebianRoot = "/usr/lib/postgresql";

    private static readonly string[] Needed = ["postgres", "initdb", "pg_basebackup", "psql", "pgbench"];

    /// <summary>The user to run as, because PostgreSQL refuses root. Null for the current user.</summary>
    public static string? User => Environment.IsPrivilegedProcess ? "nobody" : null;

    /// <summary>Keeps other local users away from the superuser.</summary>
    public string Password { get; } = RandomNumberGenerator.GetHexString(32);

    /// <summary>The given directory, or else Debian's newest version, or else a directory of the PATH. Null unless it has all programs.</summary>
    public static string? Find(string? given)
    {
        IEnumerable<string> debian = (Directory.Exists(DebianRoot) ? Directory.GetDirectories(DebianRoot) : [])
            .OrderByDescending(path => int.TryParse(Path.GetFileName(path), out int version) ? version : 0)
            .Select(path => Path.Combine(path, "bin"));
        string[] candidates = given is null ? [.. debian, .. Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? []] : [given];
        return candidates.FirstOrDefault(path => Path.IsPathRooted(path) && Needed.All(name => File.Exists(Path.Combine(path, name))));
    }

    /// <summary>Runs any program to its end, and returns its output.</summary>
    /// <exception cref="BenchmarkException">It failed.</exception>
    public static async Task<string> RunAsync(ProcessStartInfo start, CancellationToken token)
    {
        using Process process = Start(start);
        try
        {
            string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(token), process.StandardError.ReadToEndAsync(token));
            await process.WaitForExitAsync(token);
            return process.ExitCode == 0
                ? output[0].Trim()
                : throw new BenchmarkException($"{start.FileName} failed with exit code {process.ExitCode}: {output[1].Trim()}");
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
                await process.WaitForExitAsync(CancellationToken.None);
            }
        }
    }

    public Task<string> RunAsync(string program, string[] arguments, CancellationToken token) =>
        RunAsync(Prepare(Path.Combine(binaries, program), arguments), token);

    /// <summary>Starts a server under a shell that stops it when its input closes, which happens even if the benchmark is killed.</summary>
    public Process StartServer(string name, string port)
    {
        const string Script = """trap '' INT TERM HUP; "$0" -D "$1" -p "$2" >"$1.log" 2>&1 & read line; kill -QUIT $!; wait""";
        return Start(Prepare("/bin/sh", ["-c", Script, Path.Combine(binaries, "postgres"), name, port]));
    }

    private static Process Start(ProcessStartInfo start)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception error)
        {
            throw new BenchmarkException($"{error.Message}. The user {User ?? Environment.UserName} needs access to it and to TMPDIR.", error);
        }
    }

    private ProcessStartInfo Prepare(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = directory, UserName = User };

        // Inherited variables could name another server, or turn off synchronous commits.
        foreach (string name in start.Environment.Keys.Where(name => name.StartsWith("PG", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(name);
        }

        start.Environment["PGHOST"] = "127.0.0.1";
        start.Environment["PGUSER"] = "postgres";
        start.Environment["PGPASSWORD"] = Password;
        start.Environment["PGSSLMODE"] = start.Environment["PGGSSENCMODE"] = "disable";
        start.Environment["LC_ALL"] = "C";
        return start;
    }
}
