using System.Diagnostics;
using System.Text.Json;

namespace Dike.Soak;

/// <summary>The parent's end of a <see cref="SoakNode"/>. What the node writes to standard error appears on the parent's.</summary>
internal sealed class NodeProcess(string directory) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly Process _process = Process.Start(
        new ProcessStartInfo("dotnet", [typeof(NodeProcess).Assembly.Location, "node", directory])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,

            // A burst of snapshots leaves MiBs of free buffers in the runtime's pool, which a sample would count as held.
            Environment =
            {
                ["DOTNET_SYSTEM_BUFFERS_SHAREDARRAYPOOL_MAXPARTITIONCOUNT"] = "1",
                ["DOTNET_SYSTEM_BUFFERS_SHAREDARRAYPOOL_MAXARRAYSPERPARTITION"] = "1",
            },
        })!;

    public string Name => Path.GetFileName(directory);

    /// <summary>Those taken under load.</summary>
    public List<Sample> Samples { get; } = [];

    /// <summary>Those taken without load, after a purge.</summary>
    public List<Sample> SamplesAtRest { get; } = [];

    public Task<string> ReadAddressAsync() => ReadLineAsync();

    public Task JoinAsync(string[] seeds) => _process.StandardInput.WriteLineAsync(string.Join(' ', seeds));

    public async Task<Sample> AskAsync(NodeRequest request)
    {
        await _process.StandardInput.WriteLineAsync($"{request}");
        return JsonSerializer.Deserialize<Sample>(await ReadLineAsync())!;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private async Task<string> ReadLineAsync() =>
        await _process.StandardOutput.ReadLineAsync().WaitAsync(Patience) ?? throw new IOException($"{Name} has ended by itself.");
}
