using System.Buffers;
using System.Buffers.Binary;
using Dike.Backup;
using Dike.Migration;
using Dike.Node.Directory;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards.Backup;

/// <summary>
/// Converts the items of a backup to the layout of this build. It runs before they are logged, so a refusal changes nothing, and a replay of the
/// restore needs no migration that a later build may lack. The same backup and build give the same bytes, so a restore can continue.
/// </summary>
internal sealed class BackupConverter(StateMachineCollection machines, FeatureGate features)
{
    private const int MinPageBytes = 1024;

    private readonly Dictionary<int, Partition> _partitions = [];
    private ArrayBufferWriter<byte> _input = new();
    private BackupSpool? _output;
    private long _nextPage;

    /// <summary>Takes the next bytes of the blocks. The first block has the page size and the manifest, and an empty one is the last.</summary>
    /// <exception cref="MigrationException">An item cannot be converted.</exception>
    /// <exception cref="InvalidFrameException">The bytes are no backup.</exception>
    public void Write(ReadOnlySpan<byte> bytes) => _input = Cut(_input, bytes, TakeBlock);

    /// <summary>Empty if all that was converted so far has been read.</summary>
    public byte[] ReadPage()
    {
        byte[] page = _output?.Read().ToArray() ?? [];
        if (page.Length > 0)
        {
            _output!.TrySeek(++_nextPage);
        }

        return page;
    }

    /// <summary>Passes on each complete record, which follows its length, and returns a buffer with the rest.</summary>
    private static ArrayBufferWriter<byte> Cut(ArrayBufferWriter<byte> buffer, ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> take)
    {
        buffer.Write(bytes);
        ReadOnlyMemory<byte> rest = buffer.WrittenMemory;
        while (BinaryPrimitives.TryReadUInt32LittleEndian(rest.Span, out uint length) && length <= rest.Length - sizeof(uint))
        {
            take(rest.Slice(sizeof(uint), (int)length));
            rest = rest[(sizeof(uint) + (int)length)..];
        }

        if (rest.Length < buffer.WrittenCount)
        {
            buffer = new ArrayBufferWriter<byte>();
            buffer.Write(rest.Span);
        }

        return buffer;
    }

    private void TakeBlock(ReadOnlyMemory<byte> block)
    {
        if (_output is null)
        {
            Begin(new WireReader(block.Span));
        }
        else if (block.IsEmpty)
        {
            End();
        }
        else
        {
            foreach (BackupChunk chunk in BackupChunk.AllOf(block))
            {
                Partition partition = _partitions.GetValueOrDefault(chunk.Group)
                    ?? throw new InvalidFrameException("A group is not in the manifest.");
                partition.Partial = Cut(partition.Partial, chunk.Bytes.Span, item => TakeItem(partition, item));
            }
        }
    }

    private void Begin(WireReader reader)
    {
        _output = new BackupSpool(Math.Clamp(reader.Int32(), MinPageBytes, BackupCall.MaxPayloadBytes), long.MaxValue);
        var manifest = BackupManifest.Read(ref reader);
        foreach (ManifestRing ring in manifest.Rings)
        {
            MachineType type = machines.Find(ring.Machine) ?? throw new MigrationException($"The machine {ring.Machine} is not registered.");
            foreach (PartitionSummary summary in ring.Partitions)
            {
                string schema = manifest.Builds.First(build => build.Node == summary.Node).Contracts;
                _partitions[summary.Group] =
                    new(summary.Group, StateMigration.From(schema, type), CallMigration.From(schema, type), new RecordTable(type));
            }
        }
    }

    private void TakeItem(Partition partition, ReadOnlyMemory<byte> item)
    {
        var reader = new WireReader(item.Span);
        (var kind, string key) = ((BackupItemKind)reader.Byte(), reader.String(KeyRing.MaxKeyBytes));
        ReadOnlyMemory<byte> body = item[^reader.Remaining..];
        if (kind == BackupItemKind.State)
        {
            ReadOnlyMemory<byte> state = partition.States is { } states ? states.Convert(key, body.Span) : body;
            partition.Table.Type.RequireCode(key, state.Span, partition.States, isRestore: true);
            RequireLevel(partition.Table.Type, key, state.Span);
            Add(partition, new(kind, key, state));
        }
        else if (kind == BackupItemKind.FeedHead || partition.Calls is null)
        {
            Add(partition, new(kind, key, body));
        }
        else if (kind == BackupItemKind.Event)
        {
            // One by one, because the events of all partitions may not fit this node's memory.
            StoredEvent stored = Payloads.Decode(body, StoredEvent.Read);
            if (partition.Calls.Events.Convert(stored.Type, stored.Key, stored.Data) is { } data)
            {
                Add(partition, new(kind, key, Payloads.Encode((stored with { Data = data }).Write)));
            }
        }
        else if (RecordKinds.All.FirstOrDefault(one => one.Restores(kind))
            ?.Restore(partition.Table, key, ref reader, item.Span, Slot.First) != true)
        {
            throw new InvalidFrameException($"An item has the unknown kind {(byte)kind}.");
        }
    }

    /// <summary>A cluster that is held at a level may have nodes of an earlier release, or return to one, which could not read the state.</summary>
    private void RequireLevel(MachineType type, string key, ReadOnlySpan<byte> state)
    {
        if (features.Active < FeatureLevels.Newest && features.Refuse(type.LevelOf(state)) is { } reason)
        {
            throw new MigrationException($"The workflow {type.Contract.Name} '{PlainText.Escape(key)}' has run at a later feature level. {reason}");
        }
    }

    /// <summary>Timers, idempotency keys and outbox items are converted together, as those of a snapshot are.</summary>
    private void End()
    {
        foreach (Partition partition in _partitions.Values)
        {
            partition.Calls?.Migrate(partition.Table);
            foreach (BackupItem item in RecordKinds.All.SelectMany(kind => kind.Capture(partition.Table, out _)))
            {
                Add(partition, item);
            }
        }

        _partitions.Clear();
    }

    private void Add(Partition partition, BackupItem item) => _output!.Add(partition.Group, Payloads.Encode(item.WriteHead).Span, item.Body.Span);

    private sealed record Partition(int Group, StateMigration? States, CallMigration? Calls, RecordTable Table)
    {
        public ArrayBufferWriter<byte> Partial { get; set; } = new();
    }
}
