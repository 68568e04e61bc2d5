using System.Collections.Concurrent;
using Dike.Node.Backups;

namespace Dike.Testing.Tests.Backups;

/// <summary>A store for virtual nodes, in which any step can fail or hang.</summary>
internal sealed class MemoryStore : IBackupStore
{
    public ConcurrentDictionary<string, byte[]> Files { get; } = new();

    public ConcurrentDictionary<string, bool> Uploads { get; } = new();

    /// <summary>Runs before each step, and gets its name.</summary>
    public Func<string, CancellationToken, Task>? Before { get; set; }

    public bool Damages { get; set; }

    public int Puts { get; private set; }

    public StoredBackup[] All => StoredBackup.InOrder(Files.Keys.Select(name => StoredBackup.Parse(name)));

    public void FailAt(string failing) =>
        Before = (step, _) => step == failing ? Task.FromException(new IOException($"No {step}.")) : Task.CompletedTask;

    public void HangAt(string hanging) =>
        Before = (step, token) => step == hanging ? new TaskCompletionSource().Task.WaitAsync(token) : Task.CompletedTask;

    /// <summary>Ignores the folder, so that the series must tell its own files from others.</summary>
    public async Task<List<StoredBackup>> ListAsync(string folder, CancellationToken cancellationToken)
    {
        await StepAsync("list", cancellationToken);
        return [.. All];
    }

    public async Task PutAsync(string name, Stream content, Action onProgress, CancellationToken cancellationToken)
    {
        Uploads[name] = true;
        await StepAsync("put", cancellationToken);
        byte[] bytes = ((MemoryStream)content).ToArray();
        Files[name] = Damages ? bytes[..^1] : bytes;
        Uploads.TryRemove(name, out _);
        Puts++;
    }

    public async Task<Stream> OpenAsync(string name, CancellationToken cancellationToken)
    {
        await StepAsync("open", cancellationToken);
        return new MemoryStream(Files[name]);
    }

    public async Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        await StepAsync("delete", cancellationToken);
        Files.TryRemove(name, out _);
    }

    public async Task DropUploadsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken)
    {
        await StepAsync("drop", cancellationToken);
        Uploads.Keys.ToList().FindAll(isAbandoned).ForEach(name => Uploads.TryRemove(name, out _));
    }

    public void Dispose()
    {
    }

    private Task StepAsync(string step, CancellationToken token) => Before?.Invoke(step, token) ?? Task.CompletedTask;
}
