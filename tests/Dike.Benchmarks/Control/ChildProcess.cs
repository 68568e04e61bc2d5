using System.Diagnostics;
using System.Text.Json;

namespace Dike.Benchmarks.Control;

/// <summary>A process of a benchmark: this program, with a hidden verb. What it writes to standard error appears on ours.</summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    private readonly string _name;
    private readonly Process _process;
    private readonly bool _hasChildren;

    private ChildProcess(string name, Process process, bool hasChildren)
    {
        _hasChildren = hasChildren;
        _name = name;
        _process = process;
    }

    public int Id => _process.Id;

    public TimeSpan ProcessorTime => _process.HasExited ? TimeSpan.Zero : _process.TotalProcessorTime;

    /// <summary>Starts it.</summary>
    /// <param name="name">How messages call it.</param>
    /// <param name="arguments">The verb and its arguments.</param>
    /// <param name="otherLibrary">The program to run in place of this one. It may start processes of its own.</param>
    public static ChildProcess Start(string name, IEnumerable<string> arguments, string? otherLibrary = null)
    {
        // Either the program was started by its own name, or as a library of "dotnet".
        string program = Environment.ProcessPath ?? throw new BenchmarkException("The path of this program is not known.");
        bool isLibrary = Path.GetFileNameWithoutExtension(program) == "dotnet";
        string[] library = isLibrary ? [Path.Combine(AppContext.BaseDirectory, "Dike.Benchmarks.dll")] : [];
        if (otherLibrary is not null)
        {
            (program, library) = ("dotnet", [otherLibrary]);
        }

        var start = new ProcessStartInfo(program, [.. library, .. arguments]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        return new ChildProcess(name, Process.Start(start) ?? throw new BenchmarkException($"{name} was not started."), otherLibrary is not null);
    }

    /// <summary>Sends an order and waits for the answer.</summary>
    /// <exception cref="BenchmarkException">The process has ended.</exception>
    public async Task<Answer> AskAsync(Order order, CancellationToken cancellationToken)
    {
        try
        {
            string line = JsonSerializer.Serialize(order, ControlJson.Default.Order);
            await _process.StandardInput.WriteLineAsync(line.AsMemory(), cancellationToken);
            await _process.StandardInput.FlushAsync(cancellationToken);
        }
        catch (IOException error)
        {
            throw await EndedAsync(error, cancellationToken);
        }

        string? answer = await _process.StandardOutput.ReadLineAsync(cancellationToken);
        return answer is null
            ? throw await EndedAsync(null, cancellationToken)
            : JsonSerializer.Deserialize(answer, ControlJson.Default.Answer) ?? throw new BenchmarkException($"{_name} gave no answer.");
    }

    /// <summary>Ends it at once, without waiting for that.</summary>
    public void Kill() => _process.Kill(entireProcessTree: _hasChildren);

    /// <summary>Ends it, and returns when it is gone.</summary>
    public async ValueTask DisposeAsync()
    {
        Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private async Task<BenchmarkException> EndedAsync(IOException? error, CancellationToken cancellationToken)
    {
        await _process.WaitForExitAsync(cancellationToken);
        return new BenchmarkException($"{_name} has ended by itself, with exit code {_process.ExitCode}.", error);
    }
}
