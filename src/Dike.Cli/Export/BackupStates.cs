using System.Buffers;
using Dike.Backup;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Cli.Export;

/// <summary>Passes the states of one ring in a backup to a <see cref="RowWriter"/>, each by the schema of the build that wrote it.</summary>
internal static class BackupStates
{
    public static async Task WriteAsync(Stream backup, string name, RowWriter rows, CancellationToken cancellationToken)
    {
        BackupReader reader = await BackupReader.OpenAsync(backup, cancellationToken);
        BackupManifest manifest = reader.Manifest;
        ManifestRing ring = Names.Find(manifest.Rings, one => one.Name, name)
            ?? throw new UsageException($"The backup has no ring '{name}'. It has: {string.Join(", ", manifest.Rings.Select(one => one.Name))}.");
        var layouts = manifest.Builds.IntersectBy(ring.Partitions.Select(one => one.Node), build => build.Node)
            .ToDictionary(build => build.Node, build => LayoutOf(MachineSchema.Parse(build.Contracts, ring.Machine)));
        var groups = ring.Partitions.Index()
            .ToDictionary(one => one.Item.Group, one => (one.Index, Layout: layouts[one.Item.Node], Item: new ArrayBufferWriter<byte>()));
        rows.Begin([.. layouts.Values]);
        await reader.ReadPagesAsync(TakeAsync, BackupStage.Verifying, null);

        Task TakeAsync(ReadOnlyMemory<byte> page)
        {
            foreach (BackupChunk chunk in BackupChunk.AllOf(page).Where(one => groups.ContainsKey(one.Group)))
            {
                (int partition, Layout layout, ArrayBufferWriter<byte> item) = groups[chunk.Group];
                item.Write(chunk.Bytes.Span);
                if (chunk.EndsItem)
                {
                    Write(item.WrittenSpan, partition, layout, rows);
                    item.ResetWrittenCount();
                }
            }

            return Task.CompletedTask;
        }
    }

    private static Layout LayoutOf(MachineSchema schema)
    {
        if (schema.Sheet.Head is null)
        {
            throw new InvalidDataException($"The backup has no contract for {schema.Sheet.Machine}. Restore it, and export a query.");
        }

        Layout state = new LayoutReader(schema, schema).State();
        return state.Members is [{ Place: SchemaNote.Snapshot } snapshot] ? snapshot.Layout : state;
    }

    private static void Write(ReadOnlySpan<byte> item, int partition, Layout layout, RowWriter rows)
    {
        var reader = new WireReader(new WireReader(item).Span());
        if ((BackupItemKind)reader.Byte() == BackupItemKind.State)
        {
            string key = reader.String(KeyRing.MaxKeyBytes);

            // The layout describes what follows the state's format byte.
            reader.Byte();
            rows.Write(key.Length > 0 ? key : $"partition {partition}", layout, item[^reader.Remaining..].ToArray());
        }
    }
}
