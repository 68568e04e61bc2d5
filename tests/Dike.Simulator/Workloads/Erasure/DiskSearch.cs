using System.Text;
using Dike.Node.Stored;
using Dike.Storage.Files;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>Reads a virtual disk as it would be after a loss of power.</summary>
internal static class DiskSearch
{
    /// <summary>Says of each marker that is there in which file it is.</summary>
    public static IEnumerable<string> Find(VirtualNode node, params string[] markers)
    {
        VirtualDisk disk = node.Disk.Clone();
        disk.LosePower();
        IEnumerable<(string Place, byte[] Bytes)> records = (disk.Records?.Scan([], GroupKeys.End, int.MaxValue) ?? [])
            .Select(record => (RecordStoreSetup.FolderName, (byte[])[.. record.Key.Span, .. record.Value.Span]));
        return from file in records.Concat(disk.Paths.Select(path => (Place: path, Bytes: Read(disk, path))))
               from marker in markers
               where file.Bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(marker)) >= 0
               select $"{node.Name} has '{marker}' in {file.Place}.";
    }

    private static byte[] Read(VirtualDisk disk, string path)
    {
        using IStorageFile file = disk.Open(path, writable: false);
        byte[] bytes = new byte[file.Length];
        file.Read(bytes, 0);
        return bytes;
    }
}
