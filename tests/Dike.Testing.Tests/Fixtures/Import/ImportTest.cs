using System.Text;

namespace Dike.Testing.Tests.Import;

/// <summary>Three virtual nodes with <see cref="Patron"/>, and a directory for journals.</summary>
public abstract class ImportTest : IAsyncLifetime
{
    protected static CancellationToken Token => TestContext.Current.CancellationToken;

    protected string Folder { get; } = Directory.CreateTempSubdirectory("dike-import-").FullName;

    protected DikeTestCluster Cluster { get; set; } = null!;

    protected DikeImportOptions Visits => new() { Ring = "patron", Command = "visit", JournalDirectory = Folder, NewJournal = true };

    protected DikeImportOptions Cards => Visits with { Command = "Register" };

    public virtual async ValueTask InitializeAsync() => Cluster = await DikeTestCluster.StartAsync<Patron>();

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected async Task ReplaceClusterAsync(Action<Node.DikeNodeOptions>? configure = null)
    {
        var options = new DikeTestClusterOptions { Seed = Cluster.Seed + 1 };
        await Cluster.DisposeAsync();
        Cluster = await DikeTestCluster.StartAsync(options.AddStateMachine<Patron>().Configure(node => configure?.Invoke(node)));
    }

    protected Task<DikeImportResult> ImportAsync(string text, DikeImportOptions? options = null) =>
        ImportAsync(Encoding.UTF8.GetBytes(text), options);

    protected Task<DikeImportResult> ImportAsync(byte[] bytes, DikeImportOptions? options = null) =>
        DikeImport.RunAsync(Cluster.Client, new MemoryStream(bytes), options ?? Visits, Token);

    protected async Task RefusesAsync(string pattern, string text, DikeImportOptions? options = null) =>
        Assert.Matches(pattern, (await Assert.ThrowsAsync<InvalidDataException>(() => ImportAsync(text, options))).Message);

    protected Task<string> TrailAsync(string key) => Cluster.Client.Patron(key).TrailAsync(Token);

    protected Task<PatronCard?> CardAsync(string key) => Cluster.Client.Patron(key).CardAsync(Token);
}
