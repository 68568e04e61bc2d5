using Dike.Wire;

namespace Dike.Backup;

/// <summary>One pass over a backup file: the manifest, pages, an empty block. Throws <see cref="InvalidDataException"/> for any fault.</summary>
internal sealed class BackupReader(BackupBlocks blocks, BackupManifest manifest)
{
    private const int MaxManifestBytes = 64 << 20;

    public BackupManifest Manifest => manifest;

    /// <summary>Whether an empty <see cref="BackupManifest.Omitted"/> means that the backup has all rings.</summary>
    public bool NamesOmittedRings => blocks.Format >= BackupBlocks.FormatWithOrigins;

    /// <summary>Changes each page before it is passed on.</summary>
    public PageEditor? Editor { get; set; }

    public BackupInfo Info => manifest.ToInfo(blocks.Position);

    public static async Task<BackupReader> OpenAsync(Stream source, CancellationToken cancellationToken)
    {
        var blocks = new BackupBlocks(source, cancellationToken);
        try
        {
            ReadOnlyMemory<byte> first = await blocks.ReadAsync(MaxManifestBytes).ConfigureAwait(false);
            ReadPayload<BackupManifest> read = blocks.Format >= BackupBlocks.FormatWithKeys ? BackupManifest.ReadWithKeys : BackupManifest.Read;
            return new BackupReader(blocks, Payloads.Decode(first, read));
        }
        catch (InvalidFrameException error)
        {
            throw Damaged(blocks, error);
        }
    }

    public static async Task<BackupReader> VerifyAsync(Stream source, IProgress<BackupProgress>? progress, CancellationToken cancellationToken)
    {
        BackupReader reader = await OpenAsync(source, cancellationToken).ConfigureAwait(false);
        await reader.ReadPagesAsync(_ => Task.CompletedTask, BackupStage.Verifying, progress).ConfigureAwait(false);
        return reader;
    }

    public async Task ReadPagesAsync(Func<ReadOnlyMemory<byte>, Task> take, BackupStage stage, IProgress<BackupProgress>? progress)
    {
        var tally = new ItemTally(manifest);
        try
        {
            while (await blocks.ReadAsync(BackupCall.MaxPayloadBytes).ConfigureAwait(false) is { IsEmpty: false } page)
            {
                tally.Add(page);
                if ((Editor?.Edit(page) ?? page) is { IsEmpty: false } edited)
                {
                    await take(edited).ConfigureAwait(false);
                }

                progress?.Report(tally.Progress(stage, blocks.Position));
            }

            tally.End();
            foreach (ReadOnlyMemory<byte> page in Editor?.LastPages() ?? [])
            {
                await take(page).ConfigureAwait(false);
            }
        }
        catch (InvalidFrameException error)
        {
            throw Damaged(blocks, error);
        }
    }

    private static InvalidDataException Damaged(BackupBlocks blocks, InvalidFrameException error) =>
        new($"The backup is damaged in the block before byte {blocks.Position}: {error.Message}. Use another copy or an earlier backup.");
}
