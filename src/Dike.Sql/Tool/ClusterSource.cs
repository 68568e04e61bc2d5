using Dike.Backup;
using Dike.Cli;
using Dike.Client;
using Dike.Node.Backups;
using Dike.Sql.Engine;
using Dike.Sql.Tables;

namespace Dike.Sql.Tool;

/// <summary>A running cluster. A copy is a backup of chosen parts of rings, in a file that is gone when the process ends. Owns the client.</summary>
internal sealed class ClusterSource(Terminal terminal, DikeClient client, string[] chosen, PrivateFolder folder) : ISource
{
    private FileStream? _file;

    public async Task<Catalog> ReadCatalogAsync(CancellationToken cancellationToken)
    {
        // The nodes answer this only to a reader or an admin, so even the names of the tables need such a role.
        var tools = ToolChannel.Of(client.Admin);
        RoutingTable routes = await new BackupCalls(tools, "The copy for SQL", tools.NewId(), cancellationToken).ReadRingsAsync();
        return new Catalog(routes.Rings.ToLookup(ring => ring.Name, ring => tools.Contract(ring.Machine)?.Sheet), chosen);
    }

    public async Task<Copy> CopyAsync(Dictionary<string, RingParts> rings, CancellationToken cancellationToken)
    {
        var progress = new StepProgress(terminal, $"Copying {string.Join(", ", rings.Keys)}");
        var options = new BackupOptions { AcceptWarnings = true, Progress = progress };
        foreach ((string ring, RingParts parts) in rings)
        {
            options.Rings.Add(ring);
            options.Parts.Add(ring, parts);
        }

        _file = BackupFiles.CreateTemporary(folder.Path);
        await DikeBackup.CreateAsync(client, _file, options, cancellationToken);
        return await Copy.OpenAsync(_file, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await (_file?.DisposeAsync() ?? ValueTask.CompletedTask);
        await client.DisposeAsync();
    }
}
