using System.Collections.Immutable;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Dike.Compatibility;

namespace Dike.Generators.Identity;

/// <summary>Finds the methods of one library that a use of a member can run.</summary>
internal sealed class LibraryMethods : IDisposable
{
    /// <summary>How far below its folder in the NuGet cache a package has its assemblies.</summary>
    private const int PackageDepth = 5;

    private readonly string _name;
    private readonly PEReader _image;
    private readonly ILookup<string, TypeDefinitionHandle> _types;
    private readonly Dictionary<MethodDefinitionHandle, MethodSummary> _summaries = [];

    private LibraryMethods(string name, PEReader image)
    {
        _name = name;
        _image = image;
        Metadata = image.GetMetadataReader();
        _types = Metadata.TypeDefinitions.ToLookup(type => NameOf(type).Type);
    }

    public MetadataReader Metadata { get; }

    public bool IsPackage { get; private init; }

    private ILookup<string, TypeDefinitionHandle> Subtypes => field ??= (
        from handle in Metadata.TypeDefinitions
        let type = Metadata.GetTypeDefinition(handle)
        from parent in type.GetInterfaceImplementations().Select(one => Metadata.GetInterfaceImplementation(one).Interface).Append(type.BaseType)
        select (Parent: NameOf(parent).Type, Type: handle)).ToLookup(pair => pair.Parent, pair => pair.Type);

    /// <returns>Null if the file cannot be read.</returns>
    public static LibraryMethods? Read(string name, string path)
    {
        try
        {
#pragma warning disable RS1035 // The file is an input of the compilation, but the compiler shows generators no method bodies.
            bool isPackage = false;
            string? folder = Path.GetDirectoryName(path);
            for (int depth = 0; depth < PackageDepth && folder is not null; depth++, folder = Path.GetDirectoryName(folder))
            {
                isPackage |= File.Exists(Path.Combine(folder, ".nupkg.metadata"));
            }

            return new(name, new PEReader(ImmutableArray.Create(File.ReadAllBytes(path)))) { IsPackage = isPackage };
#pragma warning restore RS1035
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or BadImageFormatException or InvalidOperationException)
        {
            return null;
        }
    }

    public void Dispose() => _image.Dispose();

    /// <summary>A field leads to the static initializers of its class. A method leads to its overrides, and to its async or iterator body.</summary>
    public IEnumerable<MethodDefinitionHandle> Find(LibraryMember member)
    {
        if (member.Parameters < 0)
        {
            return _types[member.Type].SelectMany(type => MethodsOf(type, ".cctor", 0));
        }

        List<MethodDefinitionHandle> found = [.. _types[member.Type].SelectMany(type => MethodsOf(type, member.Name, member.Parameters))];
        List<TypeDefinitionHandle> types = [.. _types[member.Type]];
        if (found.Exists(method => Metadata.GetMethodDefinition(method).Attributes.HasFlag(MethodAttributes.Virtual)))
        {
            for (int index = 0; index < types.Count; index++)
            {
                types.AddRange([.. Subtypes[NameOf(types[index]).Type].Except(types)]);
            }
        }

        return from type in types
               from method in MethodsOf(type, member.Name, member.Parameters).Concat(BodiesOf(type, member.Name))
               select method;
    }

    public MethodSummary Summarize(MethodDefinitionHandle method)
    {
        if (!_summaries.TryGetValue(method, out MethodSummary? summary))
        {
            int address = Metadata.GetMethodDefinition(method).RelativeVirtualAddress;
            summary = new MethodSummary(this, address == 0 ? default : _image.GetMethodBody(address).GetILReader());
            _summaries.Add(method, summary);
        }

        return summary;
    }

    /// <summary>The assembly is empty for a type of .NET or Dike. Both are empty for an array or a type parameter.</summary>
    public (string Assembly, string Type) NameOf(EntityHandle handle)
    {
        switch (handle.Kind)
        {
            case HandleKind.TypeDefinition when !handle.IsNil:
                TypeDefinition type = Metadata.GetTypeDefinition((TypeDefinitionHandle)handle);
                return type.IsNested ? Nest(type.GetDeclaringType(), type.Name) : (_name, Join(type.Namespace, type.Name));
            case HandleKind.TypeReference:
                TypeReference reference = Metadata.GetTypeReference((TypeReferenceHandle)handle);
                return reference.ResolutionScope.Kind == HandleKind.TypeReference
                    ? Nest(reference.ResolutionScope, reference.Name)
                    : (LibraryOf(reference.ResolutionScope), Join(reference.Namespace, reference.Name));
            case HandleKind.TypeSpecification:
                BlobReader signature = Metadata.GetBlobReader(Metadata.GetTypeSpecification((TypeSpecificationHandle)handle).Signature);
                bool isGeneric = signature.ReadSignatureTypeCode() == SignatureTypeCode.GenericTypeInstance
                    && signature.ReadSignatureTypeCode() == SignatureTypeCode.TypeHandle;
                return isGeneric ? NameOf(signature.ReadTypeHandle()) : ("", "");
            default:
                return ("", "");
        }
    }

    /// <returns>-1 for a field.</returns>
    public int CountParameters(BlobHandle signature)
    {
        BlobReader reader = Metadata.GetBlobReader(signature);
        SignatureHeader header = reader.ReadSignatureHeader();
        if (header.Kind == SignatureKind.Field)
        {
            return -1;
        }

        if (header.IsGeneric)
        {
            reader.ReadCompressedInteger();
        }

        return reader.ReadCompressedInteger();
    }

    private IEnumerable<MethodDefinitionHandle> MethodsOf(TypeDefinitionHandle type, string name, int parameters) =>
        from handle in Metadata.GetTypeDefinition(type).GetMethods()
        let method = Metadata.GetMethodDefinition(handle)
        let own = Metadata.GetString(method.Name)
        where (own == name || own.EndsWith("." + name, StringComparison.Ordinal)) && CountParameters(method.Signature) == parameters
        select handle;

    private IEnumerable<MethodDefinitionHandle> BodiesOf(TypeDefinitionHandle type, string name) =>
        from nested in Metadata.GetTypeDefinition(type).GetNestedTypes()
        where Metadata.StringComparer.StartsWith(Metadata.GetTypeDefinition(nested).Name, $"<{name}>d")
        from method in MethodsOf(nested, "MoveNext", 0)
        select method;

    private string LibraryOf(EntityHandle scope)
    {
        if (scope.Kind != HandleKind.AssemblyReference)
        {
            return _name;
        }

        AssemblyReference reference = Metadata.GetAssemblyReference((AssemblyReferenceHandle)scope);
        string name = Metadata.GetString(reference.Name);
        return CodePart.IsPlatform(name, Metadata.GetBlobBytes(reference.PublicKeyOrToken)) ? "" : name;
    }

    private (string Assembly, string Type) Nest(EntityHandle outer, StringHandle name)
    {
        (string assembly, string type) = NameOf(outer);
        return (assembly, $"{type}+{Metadata.GetString(name)}");
    }

    private string Join(StringHandle space, StringHandle name) => $"{Metadata.GetString(space)}.{Metadata.GetString(name)}".TrimStart('.');
}
