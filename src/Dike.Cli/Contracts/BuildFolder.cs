using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Dike.Compatibility;

namespace Dike.Cli.Contracts;

/// <summary>The libraries beside an assembly, which may be other builds than those that it was compiled with. Nothing of them runs.</summary>
internal sealed class BuildFolder
{
    private readonly Dictionary<string, DeployedLibrary?> _libraries = new(StringComparer.OrdinalIgnoreCase);
    private readonly string _folder;
    private readonly DeployedLibrary _owner;

    public BuildFolder(string assembly, MetadataReader metadata)
    {
        _folder = Path.GetDirectoryName(Path.GetFullPath(assembly))!;
        _owner = Describe(metadata);
        _libraries[metadata.GetString(metadata.GetAssemblyDefinition().Name)] = _owner;
    }

    /// <summary>The hash that a node gives a part. A library that could never be read may differ between any two builds.</summary>
    public string HashOf(CodePart part) =>
        LoadedCode.HashOf(part, name => Find(name) ?? (part.Libraries.Contains((name, Guid.Empty)) ? _owner : null));

    private DeployedLibrary? Find(string name)
    {
        if (!_libraries.TryGetValue(name, out DeployedLibrary? library))
        {
            library = Read(Path.Combine(_folder, Path.GetFileName(name) + ".dll"));
            _libraries[name] = library;
        }

        return library;
    }

    private DeployedLibrary? Read(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        using var image = new PEReader(File.OpenRead(path));
        return image.HasMetadata ? Describe(image.GetMetadataReader()) : null;
    }

    private DeployedLibrary Describe(MetadataReader metadata)
    {
        AssemblyName[] references = [.. metadata.AssemblyReferences.Select(one => metadata.GetAssemblyReference(one).GetAssemblyName())];
        return new(metadata.GetGuid(metadata.GetModuleDefinition().Mvid), () => references, Find);
    }
}
