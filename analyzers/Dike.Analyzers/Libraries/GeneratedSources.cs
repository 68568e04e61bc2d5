using System.IO.Compression;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// What generators have written into a project. That is in no file of a build, but the compiler embeds it in the symbols (Portable PDB v1.0, "Embedded Source").
/// Without it, all that has to do with a generated member would not bind, and what was written by hand behind it would be lost with it.
/// </summary>
internal static class GeneratedSources
{
    private static readonly Guid EmbeddedSource = new("0E8A571B-6926-466E-B4AD-8AB04611F5FE");

    /// <summary>Null if the assembly has no such symbols, or they cannot be read: code that needs them is then said to be unknown.</summary>
    /// <param name="assembly">Its path.</param>
    /// <param name="listed">The files of the project. They may be embedded too, and under other paths.</param>
    public static List<(string Path, SourceText Text)>? Of(string assembly, IEnumerable<string> listed)
    {
        try
        {
            using PEReader? image = Open(assembly) is { } file ? new(file) : null;
            if (image is null || !image.TryOpenAssociatedPortablePdb(assembly, Open, out MetadataReaderProvider? symbols, out _))
            {
                return null;
            }

            using (symbols)
            {
                return [.. In(symbols!.GetMetadataReader(), listed.ToLookup(NameOf))];
            }
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or BadImageFormatException or InvalidDataException or OverflowException or ArgumentException)
        {
            return null;
        }
    }

    private static IEnumerable<(string, SourceText)> In(MetadataReader reader, ILookup<string, string> listed) =>
        from document in reader.Documents
        let path = reader.GetString(reader.GetDocument(document).Name)
        where path.EndsWith(".cs", StringComparison.Ordinal) && (!listed.Contains(NameOf(path)) || IsOfAGenerator(path, listed[NameOf(path)]))
        from entry in reader.GetCustomDebugInformation(document).Select(reader.GetCustomDebugInformation)
        where reader.GetGuid(entry.Kind) == EmbeddedSource
        select (path, TextOf(reader.GetBlobBytes(entry.Value)));

    /// <summary>For a file with the name of a listed one: the compiler names its folder after the class of the generator.</summary>
    private static bool IsOfAGenerator(string path, IEnumerable<string> namesakes) =>
        FolderOf(path) is var folder && folder.EndsWith("Generator", StringComparison.Ordinal) && !namesakes.Any(file => FolderOf(file) == folder);

    private static string FolderOf(string path) => NameOf(path.Substring(0, Math.Max(0, path.Length - NameOf(path).Length - 1)));

    /// <summary>In front of the bytes stands their number if they are deflated, or else 0.</summary>
    private static SourceText TextOf(byte[] blob)
    {
        using var stored = new MemoryStream(blob, sizeof(int), blob.Length - sizeof(int));
        using var text = new StreamReader(BitConverter.ToInt32(blob, 0) == 0 ? stored : new DeflateStream(stored, CompressionMode.Decompress));
        return SourceText.From(text.ReadToEnd());
    }

    private static string NameOf(string path) => path.Substring(path.LastIndexOfAny(['/', '\\']) + 1);

#pragma warning disable RS1035 // Only builds get here, for an output of a project that they reference, and that no additional file can carry: it is no text.
    private static Stream? Open(string path) => File.Exists(path) ? File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete) : null;
#pragma warning restore RS1035
}
