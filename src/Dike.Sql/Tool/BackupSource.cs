using Dike.Backup;
using Dike.Cli;
using Dike.Cli.Backup;
using Dike.Cli.Sql;
using Dike.Node.Backups;
using Dike.Sql.Engine;
using Dike.Sql.Tables;

namespace Dike.Sql.Tool;

/// <summary>A backup, which is its own copy. Owns the file.</summary>
internal sealed class BackupSource(Terminal terminal, FileStream file, SqlOptions options) : ISource
{
    private Copy? _copy;

    public static async Task<BackupSource> OpenAsync(
        Terminal terminal, string location, SqlOptions options, PrivateFolder folder, CancellationToken cancellationToken)
    {
        FileStream file = await BackupLocation.OpenAsync(location, terminal, cancellationToken);
        if (file.CanSeek)
        {
            return new BackupSource(terminal, file, options);
        }

        await using FileStream pipe = file;
        FileStream spool = BackupFiles.CreateTemporary(folder.Path);
        try
        {
            await pipe.CopyToAsync(spool, cancellationToken);
            return new BackupSource(terminal, spool, options);
        }
        catch
        {
            await spool.DisposeAsync();
            throw;
        }
    }

    public async Task<Catalog> ReadCatalogAsync(CancellationToken cancellationToken)
    {
        _copy = await Copy.OpenAsync(file, cancellationToken);
        var catalog = Catalog.Of(_copy.Manifest, options.Rings);
        string erased = options.ErasedIn is null ? " It still has the keys that were erased since, unless you give --erased-in." : "";
        catalog.Notes.Add(FormattableString.Invariant($"The backup is of {_copy.Manifest.ToInfo(0).CreatedAt:u}.{erased}"));
        if (!_copy.Manifest.Omitted.IsEmpty)
        {
            catalog.Notes.Add($"The backup lacks these rings, with their workflows and dead letters: {string.Join(", ", _copy.Manifest.Omitted)}.");
        }

        return catalog;
    }

    public async Task<Copy> CopyAsync(Dictionary<string, RingParts> rings, CancellationToken cancellationToken)
    {
        if (options.ErasedIn is { } location)
        {
            _copy!.Erased = await ReadErasuresAsync(location, [.. rings.Keys], cancellationToken);
        }

        return _copy!;
    }

    public ValueTask DisposeAsync() => file.DisposeAsync();

    private async Task<ErasureList> ReadErasuresAsync(string location, string[] rings, CancellationToken cancellationToken)
    {
        var erased = new ErasureList(_copy!.Manifest, new Dictionary<string, IReadOnlyCollection<string>>());
        await using FileStream newer = await BackupLocation.OpenAsync(location, terminal, cancellationToken);
        try
        {
            await erased.ReadNewerAsync(newer, cancellationToken);
        }
        catch (DikeConfigurationException error)
        {
            throw new InvalidDataException($"--erased-in: '{location}' is not a later backup of the same cluster. Name one that is.", error);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException($"--erased-in: {error.InnerException?.Message}", error);
        }

        if (rings.Except(erased.Newer!.Rings.Select(ring => ring.Name)).FirstOrDefault() is { } missing)
        {
            throw new InvalidDataException($"--erased-in: '{location}' lacks the ring '{missing}', and so its erasures. Name a backup that has it.");
        }

        return erased;
    }
}
