using System.Diagnostics;
using System.Text.Json;
using Dike.Node.Tests.Running;

namespace Dike.Node.Tests.Network;

/// <summary>A child process that hosts one node and blocks every thread of its pool. It is this test program, running the calling test.</summary>
internal sealed class StarvedHost(Process child) : IAsyncDisposable
{
    private const string Variable = "DIKE_STARVED_HOST";
    private const string Starved = "The pool is starved.";
    private const int PoolThreads = 4;

    public static bool IsThisProcess => Environment.GetEnvironmentVariable(Variable) is not null;

    public static StarvedHost Start(DikeNodeOptions options)
    {
        var settings = new Settings(
            options.Node.Name, options.Node.Listen, options.Node.DataDirectory, [.. options.Cluster.Seeds],
            options.Tls.TrustedCa, options.Tls.Certificate.Path, options.Tls.Certificate.KeyPath);
        string program = Path.ChangeExtension(typeof(StarvedHost).Assembly.Location, OperatingSystem.IsWindows() ? "exe" : null);
        string test = $"{TestContext.Current.TestClass!.TestClassName}.{TestContext.Current.TestMethod!.MethodName}";
        return new StarvedHost(Process.Start(new ProcessStartInfo(program, ["-method", test])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { [Variable] = JsonSerializer.Serialize(settings) },
        })!);
    }

    /// <summary>The child's part. It ends when the parent closes its input, or dies.</summary>
    public static async Task ServeAsync()
    {
        Settings settings = JsonSerializer.Deserialize<Settings>(Environment.GetEnvironmentVariable(Variable)!)!;
        var options = new DikeNodeOptions
        {
            Node = { Name = settings.Name, Listen = settings.Listen, DataDirectory = settings.Directory },
            Tls = { TrustedCa = settings.Ca, Certificate = { Path = settings.Certificate, KeyPath = settings.Key } },
        };
        Array.ForEach(settings.Seeds, options.Cluster.Seeds.Add);
        options.StateMachines.Add<Tally>();
        await using DikeNode node = await DikeNode.StartAsync(options);
        await Task.Factory.StartNew(Starve, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Passes only if the child's pool has run nothing since it was blocked.</summary>
    public async Task RequireStarvedAsync()
    {
        await child.StandardInput.WriteLineAsync();
        List<string> output = [];
        while (await child.StandardOutput.ReadLineAsync().WaitAsync(TestCluster.Bound) is { } line)
        {
            if (line.EndsWith(Starved, StringComparison.Ordinal))
            {
                return;
            }

            output.Add(line);
        }

        Assert.Fail($"The child has ended: {string.Join('\n', output)}");
    }

    public async ValueTask DisposeAsync()
    {
        child.Kill();
        await child.WaitForExitAsync();
        child.Dispose();
    }

    private static void Starve()
    {
        Assert.True(ThreadPool.SetMinThreads(PoolThreads, 1) && ThreadPool.SetMaxThreads(PoolThreads, PoolThreads));
        var release = new TaskCompletionSource();
        int blocked = 0;
        for (int index = 0; index < 16 * PoolThreads; index++)
        {
            _ = Task.Run(() =>
            {
                Interlocked.Increment(ref blocked);
                release.Task.Wait();
            });
        }

        try
        {
            Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref blocked) >= PoolThreads, TestCluster.Bound));
            Task canary = Task.Run(() => { });
            using var input = new StreamReader(Console.OpenStandardInput());
            using var output = new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true };
            while (input.ReadLine() is not null)
            {
                Assert.False(canary.IsCompleted);
                output.WriteLine(Starved);
            }
        }
        finally
        {
            release.SetResult();
        }
    }

    private sealed record Settings(string Name, string Listen, string Directory, string[] Seeds, string? Ca, string? Certificate, string? Key);
}
