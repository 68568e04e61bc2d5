using System.Buffers.Binary;
using System.IO.Hashing;
using Dike.Testing;

namespace Dike.TestCluster.Tests.Backup;

/// <summary>Clusters and backup files for tests. Blocks are split and sealed as docs/internals/formats.md says, without the product's code.</summary>
internal static class Backups
{
    public static DikeCallOptions Brief { get; } = new() { Timeout = TimeSpan.FromMilliseconds(500) };

    /// <summary>Notes "a" = "alpha" and "é" = "beta" in 4 partitions, with timers that append "1" and "2" to "a" after an hour.</summary>
    public static byte[] Stored => File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Backup", "format1.dikebak"));

    /// <summary>With the smallest frames, so that little data fills many pages and log entries.</summary>
    public static DikeTestClusterOptions Options(int nodes = 3) => new DikeTestClusterOptions { Nodes = nodes }
        .AddStateMachine<Note>()
        .Configure(node => (node.Limits.MaxFrameBytes, node.Limits.MaxCommandBytes) = (64 << 10, 32 << 10));

    public static Task<DikeTestCluster> StartAsync(int nodes = 3) => DikeTestCluster.StartAsync(Options(nodes));

    public static async Task<byte[]> BackUpAsync(this IDikeClient client, Func<long, Task>? beforeWrite = null, BackupOptions? options = null)
    {
        using var stream = new HookedStream([], beforeWrite);
        await DikeBackup.CreateAsync(client, stream, options);
        return stream.ToArray();
    }

    public static Task<BackupInfo> RestoreAsync(this IDikeClient client, byte[] backup, Func<long, Task>? beforeRead = null) =>
        DikeBackup.RestoreAsync(client, new HookedStream(backup, beforeRead), new RestoreOptions { AcceptWarnings = true });

    public static Task FillAsync(this IDikeClient client, int keys, int length) =>
        Task.WhenAll(Enumerable.Range(0, keys).Select(key => client.Note($"k{key}").AppendAsync($"{key}".PadRight(length))));

    public static async Task<List<string>> NotesAsync(this IDikeClient client) =>
        await client.NotePartitions().ReadAsync().Select(note => $"{note.Key}={note.Result}").Order(StringComparer.Ordinal).ToListAsync();

    /// <summary>A hook that runs once, when the stream has moved that many bytes.</summary>
    public static Func<long, Task> After(long bytes, Func<Task> action)
    {
        Task? done = null;
        return moved => moved >= bytes ? done ??= action() : Task.CompletedTask;
    }

    public static List<byte[]> Split(byte[] backup)
    {
        List<byte[]> blocks = [];
        for (int at = 8; at < backup.Length; at += 4 + blocks[^1].Length + 16)
        {
            blocks.Add(backup.AsSpan(at + 4, BinaryPrimitives.ReadInt32LittleEndian(backup.AsSpan(at))).ToArray());
        }

        return blocks;
    }

    public static byte[] Seal(IEnumerable<byte[]> blocks) => blocks.Aggregate("DIKEBAK\x01"u8.ToArray(), (before, block) =>
    {
        byte[] file = [.. before, 0, 0, 0, 0, .. block, .. new byte[16]];
        BinaryPrimitives.WriteInt32LittleEndian(file.AsSpan(before.Length), block.Length);
        BinaryPrimitives.WriteUInt128LittleEndian(file.AsSpan(^16), XxHash128.HashToUInt128(file.AsSpan(..^16)));
        return file;
    });

    private sealed class HookedStream : MemoryStream
    {
        private readonly Func<long, Task> _hook;
        private long _moved;

        public HookedStream(byte[] content, Func<long, Task>? hook)
        {
            _hook = hook ?? (_ => Task.CompletedTask);
            Write(content);
            Position = 0;
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await _hook(_moved);
            _moved += buffer.Length;
            await base.WriteAsync(buffer, cancellationToken);
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await _hook(_moved);
            int read = await base.ReadAsync(buffer, cancellationToken);
            _moved += read;
            return read;
        }
    }
}
