using System.ComponentModel;
using System.Diagnostics;

namespace Dike.Storage.RocksDb.Tests;

/// <summary>A real file system of 192 MiB. Only a child process in a private mount namespace sees it, so the test runs again there.</summary>
internal sealed class SmallDisk(string location)
{
    private const string Variable = "DIKE_TEST_SMALL_DISK";

    public string Location => location;

    public static async Task RunAsync(Func<SmallDisk, Task> test)
    {
        if (Environment.GetEnvironmentVariable(Variable) is { } mounted)
        {
            await test(new SmallDisk(mounted));
            return;
        }

        Assert.SkipUnless(OperatingSystem.IsLinux() && (await MountAsync("true")).ExitCode == 0, "Needs Linux with unshare and user namespaces.");
        string name = $"{TestContext.Current.TestClass!.TestClassName}.{TestContext.Current.TestMethod!.MethodName}";
        (int exitCode, string output) = await MountAsync("dotnet", typeof(SmallDisk).Assembly.Location, "-noColor", "-method", name);
        Assert.True(exitCode == 0 && output.Contains("Total: 1,", StringComparison.Ordinal), output);
    }

    /// <summary>Takes the free space, until the result is disposed.</summary>
    public IDisposable Fill(long leftBytes)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return File.OpenHandle(
                    Path.Combine(location, Path.GetRandomFileName()),
                    FileMode.CreateNew,
                    FileAccess.Write,
                    options: FileOptions.DeleteOnClose,
                    preallocationSize: new DriveInfo(location).AvailableFreeSpace - leftBytes);
            }
            catch (IOException) when (attempt < 50)
            {
                // The node has written since the free space was read.
            }
        }
    }

    private static async Task<(int ExitCode, string Output)> MountAsync(params string[] command)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("dike-small-disk-");
        const string Script = $"exec 2>&1; mount -t tmpfs -o size=192m none \"${Variable}\" && exec \"$@\"";
        try
        {
            using Process process = Process.Start(new ProcessStartInfo("unshare", ["-Urm", "sh", "-c", Script, "sh", .. command])
            {
                RedirectStandardOutput = true,
                Environment = { [Variable] = folder.FullName },
            })!;
            using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            await using CancellationTokenRegistration kill = deadline.Token.Register(process.Kill);
            string output = await process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync();
            return (process.ExitCode, output);
        }
        catch (Win32Exception e)
        {
            return (-1, e.Message);
        }
        finally
        {
            folder.Delete();
        }
    }
}
