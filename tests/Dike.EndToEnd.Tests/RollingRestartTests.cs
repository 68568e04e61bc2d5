using Bank;
using Dike.Tests;
using static Dike.EndToEnd.Tests.DeploymentTests;

namespace Dike.EndToEnd.Tests;

/// <summary>Plays the StatefulSet's controller and its Service for real processes.</summary>
public sealed class RollingRestartTests
{
    private const int Pods = 4;
    private const int Funds = 1_000_000;

    [Fact]
    public async Task Transfers_SurviveARolloutDrivenByProbes_BesideACopyOfTheDisks()
    {
        using LoopbackBank bank = Deploy(DeploymentFiles.Pod, Pods), copy = Deploy(DeploymentFiles.Pod, Pods);
        int[] pods = [.. Enumerable.Range(0, Pods)];
        bank.Start(pods);
        await bank.ServesAsync(PathOf("readinessProbe"), pods);
        Caller[] callers = [.. pods.Select(pod => new Caller(bank, pod))];
        foreach (int pod in pods)
        {
            Assert.Equal($"200 {Funds}", await bank.SendAsync(pod, "/deposits", new Deposit($"from-{pod}", Funds), $"funds-{pod}"));
        }

        await bank.ToolAsync("rebalance wait");
        DiskImage.Copy(bank.Volumes, copy.Volumes);
        Array.ForEach(callers, caller => caller.Start());
        foreach (int pod in pods.Reverse())
        {
            await callers[pod].StopAsync();
            Assert.Equal(0, await bank[pod].TerminateAsync());

            // One copy first starts while its original is down. Later each is restarted in such a moment, as a supervisor would.
            copy.Start(pod == Pods - 1 ? pods : [pod]);
            await (pod == Pods - 1 ? copy.ServesAsync(PathOf("livenessProbe"), pod) : copy[pod].ExitAsync());
            bank.Start(pod);
            await bank.ServesAsync(PathOf("readinessProbe"), pod);
            callers[pod].Start();
            Assert.All(await Task.WhenAll(pods.Select(one => copy[one].ExitAsync())), code => Assert.Equal(1, code));
        }

        foreach (int pod in pods)
        {
            await callers[pod].StopAsync();
            Assert.Equal($"200 {Funds - callers[pod].Sent}", await bank.SendAsync(pod, $"/accounts/from-{pod}"));
            Assert.Equal($"200 {callers[pod].Sent}", await bank.SendAsync(pod, $"/accounts/to-{pod}"));
            Assert.Contains("dike backup restore", copy[pod].Output, StringComparison.Ordinal);
        }

        await bank.ToolAsync("rebalance wait");
        await bank.ToolAsync("check");
        TestContext.Current.TestOutputHelper!.WriteLine($"Transfers: {callers.Sum(caller => caller.Sent)}.");
    }

    /// <summary>Sends transfers to one pod while that is in the Service. It never retries.</summary>
    private sealed class Caller(LoopbackBank bank, int pod)
    {
        private Task _running = Task.CompletedTask;
        private volatile bool _isStopped;

        public int Sent { get; private set; }

        public void Start()
        {
            _isStopped = false;
            _running = RunAsync();
        }

        public Task StopAsync()
        {
            _isStopped = true;
            return _running;
        }

        private async Task RunAsync()
        {
            for (; !_isStopped; Sent++)
            {
                Assert.Matches("^200", await bank.SendAsync(pod, "/transfers", new Transfer($"from-{pod}", $"to-{pod}", 1), $"{pod}-{Sent}"));
            }
        }
    }
}
