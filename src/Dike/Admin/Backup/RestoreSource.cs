using System.IO.Hashing;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>A backup file as one restore reads it: several times, and with the edits that the operator has chosen.</summary>
internal sealed class RestoreSource
{
    private readonly Stream _stream;
    private readonly long _start;
    private readonly bool _restarts;
    private readonly CancellationToken _token;

    /// <exception cref="DikeConfigurationException">The erased keys do not fit the backup.</exception>
    public RestoreSource(Stream stream, long start, BackupManifest manifest, RestoreOptions options, CancellationToken cancellationToken)
    {
        _stream = stream;
        _start = start;
        _token = cancellationToken;
        Erased = new ErasureList(manifest, options.ErasedKeys);
        Idle = new IdleTimes(manifest);
        _restarts = options.RestartIdleTimes && !Idle.IsEmpty;
    }

    public ErasureList Erased { get; }

    public IdleTimes Idle { get; }

    /// <summary>The id under which the groups load the edited items, so that a run with other edits does not continue from their offsets.</summary>
    public ulong IdFor(ulong unedited)
    {
        if (Erased.IsEmpty && !_restarts)
        {
            return unedited;
        }

        ReadOnlyMemory<byte> edits = Payloads.Encode(writer =>
        {
            writer.UInt64(unedited);
            writer.UInt64(Erased.Hash);
            writer.Bool(_restarts);
        });
        return XxHash3.HashToUInt64(edits.Span) | 1;
    }

    public PageEditor NewEditor(long now, bool keepsIdleTimes = false) => new(Erased, _restarts && !keepsIdleTimes ? Idle : null, now);

    public async Task<BackupReader> ReopenAsync(long now, bool keepsIdleTimes = false)
    {
        _stream.Position = _start;
        BackupReader reader = await BackupReader.OpenAsync(_stream, _token).ConfigureAwait(false);
        reader.Editor = NewEditor(now, keepsIdleTimes);
        return reader;
    }
}
