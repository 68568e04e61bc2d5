using System.IO.Compression;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// The code that the compiler has put into the symbols of an assembly (Portable PDB v1.0: "Embedded Source", "Compilation Options", "Compilation Metadata References"):
/// always what generators have written, and with <c>EmbedAllSources</c> the rest.
/// </summary>
internal static class EmbeddedSources
{
    /// <summary>Behind the name and aliases of a reference: its kind, time stamp, size and id.</summary>
    private const int ReferenceDetailBytes = 1 + 4 + 4 + 16;

    private static readonly Guid Source = new("0E8A571B-6926-466E-B4AD-8AB04611F5FE"), Options = new("B5FEEC05-8CD0-4A83-96DA-466284BB4BD8"), References = new("7E4D4708-096E-4C5C-AEDA-CB10BA6A740D");

    /// <summary>An editor keeps a reference until its file changes, and must not open and parse that for each keystroke.</summary>
    private static readonly ConditionalWeakTable<PortableExecutableReference, StrongBox<ProjectCode?>> Known = new();

    /// <summary>Null unless all files of the assembly are there, in a version of C# that this compiler knows.</summary>
    public static ProjectCode? AllOf(PortableExecutableReference assembly) =>
        Known.GetValue(assembly, static key => new(Read(key.FilePath ?? "", reader => AllIn(reader, null)))).Value;

    /// <summary>The same for a project of this build, whose other files are on the disk.</summary>
    /// <param name="assembly">Its path.</param>
    /// <param name="project">The path of its project file.</param>
    public static ProjectCode? AllOf(string assembly, string project) => Read(assembly, reader => AllIn(reader, project));

    public static bool HasSymbols(string assembly) => Read(assembly, reader => reader.MetadataVersion) is not null;

    /// <summary>
    /// That is in no file of a build. Without it, all that has to do with a generated member would not bind, and what was written by hand behind it would be lost with it.
    /// Null if the assembly has no symbols that can be read: code that needs them is then said to be unknown.
    /// </summary>
    /// <param name="assembly">Its path.</param>
    /// <param name="listed">The files of the project. They may be embedded too, and under other paths.</param>
    public static List<(string Path, SourceText Text)>? GeneratedInto(string assembly, IEnumerable<string> listed)
    {
        ILookup<string, string> byName = listed.ToLookup(NameOf);
        return Read(assembly, reader => TextsOf(reader, reader.Documents.Where(document => IsGenerated(PathOf(reader, document)))));

        bool IsGenerated(string path) => path.EndsWith(".cs", StringComparison.Ordinal) && (!byName.Contains(NameOf(path)) || IsOfAGenerator(path, byName[NameOf(path)]));
    }

    private static T? Read<T>(string assembly, Func<MetadataReader, T?> read)
        where T : class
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
                return read(symbols!.GetMetadataReader());
            }
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or BadImageFormatException or InvalidDataException or OverflowException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>The files that were compiled are the first documents; those that <c>#line</c> names follow.</summary>
    private static ProjectCode? AllIn(MetadataReader reader, string? project)
    {
        ILookup<string, string> options = PairsOf(reader, Options, 0).ToLookup(option => option.Name, option => option.Value);
        return Option("language") == LanguageNames.CSharp
            && int.TryParse(Option("source-file-count"), out int count)
            && LanguageVersionFacts.TryParse(Option("language-version"), out LanguageVersion language)
            && TextsOf(reader, reader.Documents.Take(count), project) is var texts && texts.Count == count
            ? new(texts, language, ProjectCode.WordsOf(Option("define")))
            {
                ChecksOverflow = Option("checked") == bool.TrueString,
                References = [.. PairsOf(reader, References, ReferenceDetailBytes).Select(reference => (Path.GetFileNameWithoutExtension(reference.Name), ProjectCode.WordsOf(reference.Value)))],
            }
            : null;

        string Option(string name) => options[name].FirstOrDefault() ?? "";
    }

    private static List<(string Name, string Value)> PairsOf(MetadataReader reader, Guid kind, int bytesBehindEach)
    {
        var pairs = new List<(string, string)>();
        for (BlobReader blob = reader.GetBlobReader(BlobsOf(reader, EntityHandle.ModuleDefinition, kind).FirstOrDefault()); blob.RemainingBytes > 0; blob.Offset += bytesBehindEach)
        {
            pairs.Add((UpToZero(ref blob), UpToZero(ref blob)));
        }

        return pairs;
    }

    private static string UpToZero(ref BlobReader blob)
    {
        string text = blob.ReadUTF8(blob.IndexOf(0));
        blob.Offset++;
        return text;
    }

    private static IEnumerable<BlobHandle> BlobsOf(MetadataReader reader, EntityHandle owner, Guid kind) =>
        reader.GetCustomDebugInformation(owner).Select(reader.GetCustomDebugInformation).Where(entry => reader.GetGuid(entry.Kind) == kind).Select(entry => entry.Value);

    private static string PathOf(MetadataReader reader, DocumentHandle document) => reader.GetString(reader.GetDocument(document).Name);

    private static List<(string Path, SourceText Text)> TextsOf(
        MetadataReader reader, IEnumerable<DocumentHandle> documents, string? project = null) =>
    [
        .. from document in documents
           let text = BlobsOf(reader, document, Source).Select(blob => TextOf(reader.GetBlobBytes(blob))).FirstOrDefault()
               ?? (project is null ? null : OnDisk(reader, reader.GetDocument(document), project))
           where text is not null
           select (PathOf(reader, document), text),
    ];

    private static SourceText? OnDisk(MetadataReader reader, Document file, string project) =>
        ProjectFiles.Find(reader.GetString(file.Name), project, reader.GetGuid(file.HashAlgorithm), reader.GetBlobContent(file.Hash));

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

#pragma warning disable RS1035 // For a referenced assembly, its symbols, and the sources that those name. MSBuild cannot list those.
    public static Stream? Open(string path) =>
        File.Exists(path) ? File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete) : null;
#pragma warning restore RS1035
}
