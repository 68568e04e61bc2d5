using System.Collections.Immutable;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Libraries;

/// <summary>Finds the source files that the debug symbols of a project name. Only a file with the recorded checksum counts.</summary>
internal static class ProjectFiles
{
    /// <summary>Portable PDB v1.0, "Document Table". The compiler's only other algorithm is SHA-256.</summary>
    private static readonly Guid Sha1 = new("ff1816ec-aa5e-4d10-87f7-6f4963833460");

    /// <returns>Null if the file is gone, or has changed since it was compiled.</returns>
    public static SourceText? Find(string recorded, string project, Guid algorithm, ImmutableArray<byte> checksum) => PlacesOf(recorded, project)
        .Select(path => Read(path, algorithm == Sha1 ? SourceHashAlgorithm.Sha1 : SourceHashAlgorithm.Sha256))
        .FirstOrDefault(text => text is not null && text.GetChecksum().SequenceEqual(checksum));

    /// <summary>A build server replaces the start of each path, such as the repository's folder by <c>/_/</c>.</summary>
    private static IEnumerable<string> PlacesOf(string recorded, string project)
    {
        yield return recorded;
        string[] names = recorded.Split(['/', '\\'], StringSplitOptions.RemoveEmptyEntries);
        for (int replaced = 0; replaced < names.Length; replaced++)
        {
            for (string? folder = Path.GetDirectoryName(project); folder is { Length: > 0 }; folder = Path.GetDirectoryName(folder))
            {
                yield return Path.Combine([folder, .. names.Skip(replaced)]);
            }
        }
    }

    private static SourceText? Read(string path, SourceHashAlgorithm algorithm)
    {
        using Stream? file = EmbeddedSources.Open(path);
        return file is null ? null : SourceText.From(file, checksumAlgorithm: algorithm);
    }
}
