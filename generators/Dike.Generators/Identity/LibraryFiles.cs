using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Dike.Compatibility;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Identity;

/// <summary>A referenced assembly. If its file cannot be read, it has no hash and no module id, and the node uses the id that it loads.</summary>
internal sealed record Library(string Name, Guid Module, string Hash, string[] Dependencies, bool ReadsVersion = false);

/// <summary>Finds the files of a compilation's libraries and hashes each one once. Thread-safe.</summary>
/// <param name="compilation">Its references are used for libraries that no list has.</param>
/// <param name="lists">The paths of the files that run, from <c>Dike.targets</c>.</param>
/// <param name="isEditor">Whether only edits to referenced projects count, so that no file is read.</param>
internal sealed class LibraryFiles(Compilation compilation, ImmutableArray<AdditionalText> lists, bool isEditor = false)
{
    private readonly ConcurrentDictionary<string, Lazy<Library>> _libraries = [];

    public static bool IsList(AdditionalText file) => file.Path.EndsWith(".DikeLibraries.txt", StringComparison.Ordinal);

    /// <summary>These libraries and all that they reference, in order of name.</summary>
    public Library[] WithDependencies(IEnumerable<string> names)
    {
        var found = new SortedDictionary<string, Library>(StringComparer.Ordinal);
        for (var open = new Stack<string>(names); open.Count > 0;)
        {
            string name = open.Pop();
            if (!found.ContainsKey(name))
            {
                found[name] = _libraries.GetOrAdd(name, _ => new(() => isEditor ? FindProject(name) : Find(name))).Value;
                Array.ForEach(found[name].Dependencies, open.Push);
            }
        }

        return [.. found.Values];
    }

    public string? PathOf(string name) => lists.SelectMany(list => list.GetText()?.Lines.Select(line => line.ToString()) ?? [])
        .Concat(compilation.References.OfType<PortableExecutableReference>().Select(reference => reference.FilePath))
        .FirstOrDefault(file => file is { Length: > 0 } && name.Equals(Path.GetFileNameWithoutExtension(file), StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<Compilation> ProjectsOf(Compilation owner) =>
        owner.References.OfType<CompilationReference>().Select(reference => reference.Compilation);

    private Library FindProject(string name)
    {
        if (ProjectsOf(compilation).FirstOrDefault(one => one.AssemblyName == name) is not { } project)
        {
            return new(name, Guid.Empty, "", []);
        }

        string sources = Convert.ToBase64String([.. project.SyntaxTrees.SelectMany(tree => tree.GetText().GetContentHash())]);
        return new(name, Guid.Empty, sources, [.. ProjectsOf(project).Select(one => one.AssemblyName ?? "")]);
    }

    private Library Find(string name) => (PathOf(name) is { } path ? Read(name, path) : null) ?? new(name, Guid.Empty, "", []);

    private static Library? Read(string name, string path)
    {
        try
        {
#pragma warning disable RS1035 // The file is an input of the compilation, but the compiler shows generators no method bodies.
            using var image = new PEReader(File.OpenRead(path));
#pragma warning restore RS1035
            MetadataReader metadata = image.GetMetadataReader();
            IEnumerable<string> dependencies =
                from reference in metadata.AssemblyReferences.Select(metadata.GetAssemblyReference)
                where !CodePart.IsPlatform(metadata.GetString(reference.Name), metadata.GetBlobBytes(reference.PublicKeyOrToken))
                select metadata.GetString(reference.Name);
            bool readsVersion = metadata.MemberReferences.Select(metadata.GetMemberReference).Any(member =>
                metadata.StringComparer.Equals(member.Name, "get_Version") && member.Parent.Kind == HandleKind.TypeReference
                && metadata.StringComparer.Equals(metadata.GetTypeReference((TypeReferenceHandle)member.Parent).Name, "CommandContext"));
            return new(name, metadata.GetGuid(metadata.GetModuleDefinition().Mvid), LibraryHash.Of(image), [.. dependencies], readsVersion);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or BadImageFormatException or InvalidOperationException)
        {
            return null;
        }
    }
}
