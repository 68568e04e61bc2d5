using PuppeteerSharp;

namespace Dike.TestCluster.Tests.Web;

internal static class Chromium
{
    public const int TimeoutMs = 120_000;

    /// <summary>Starts a headless browser that reaches only loopback, or skips the test.</summary>
    public static Task<IBrowser> LaunchAsync(string loopback = "127.0.0.1")
    {
        IEnumerable<string> candidates =
            from folder in (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            from name in new[] { "chromium", "google-chrome", "chrome.exe" }
            select Path.Combine(folder, name);
        string? path = Environment.GetEnvironmentVariable("DIKE_CHROMIUM") ?? candidates.FirstOrDefault(File.Exists);
        Assert.SkipWhen(string.IsNullOrEmpty(path), "Needs Chromium: put it on PATH, or set DIKE_CHROMIUM to its executable.");

        List<string> arguments =
        [
            "--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-component-update", "--no-proxy-server",
            $"--host-resolver-rules=\"MAP * ~NOTFOUND, EXCLUDE {loopback}\"",
        ];
        if (Environment.IsPrivilegedProcess)
        {
            // Chromium's sandbox does not start as root.
            arguments.Add("--no-sandbox");
        }

        return Puppeteer.LaunchAsync(new LaunchOptions { ExecutablePath = path, Args = [.. arguments], Timeout = TimeoutMs });
    }
}
