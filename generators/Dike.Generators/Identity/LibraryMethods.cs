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
    private readonly Dictionary<MethodDefinitionHandle, MethodText> _texts = [];
    private readonly Dictionary<LibraryMember, bool> _helpers = [];
    private bool? _isDebug;

    private LibraryMethods(string name, PEReader image)
    {
        _name = name;
        _image = image;
        Metadata = image.GetMetadataReader();
        _types = Metadata.TypeDefinitions.ToLookup(type => NameOf(type).Type);
    }

    public MetadataReader Metadata { get; }

    public bool IsPackage { get; private init; }

    public bool IsDebug => _isDebug ??= DebugBuilds.IsOne(_image, this);

    private ILookup<string, TypeDefinitionHandle> Subtypes => field ??= (
        from handle in Metadata.TypeDefinitions.OrderBy(one => NameOf(one).Type, StringComparer.Ordinal)
        from parent in ParentsOf(handle)
        select (Parent: parent.Type, Type: handle)).ToLookup(pair => pair.Parent, pair => pair.Type);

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

    /// <summary>
    /// A field leads to the static initializers of its class. A method leads to its overrides, and to its async or iterator body.
    /// A type leads to the methods that other assemblies can call without naming it.
    /// </summary>
    public IEnumerable<MethodDefinitionHandle> Find(LibraryMember member)
    {
        if (member.Name is not { } name)
        {
            return CallbacksOf(member.Type);
        }

        if (member.Parameters < 0)
        {
            return _types[member.Type].SelectMany(type => MethodsOf(type, ".cctor", 0));
        }

        List<MethodDefinitionHandle> found = [.. _types[member.Type].SelectMany(type => MethodsOf(type, name, member.Parameters))];
        List<TypeDefinitionHandle> types = [.. _types[member.Type]];
        if (found.Exists(method => Metadata.GetMethodDefinition(method).Attributes.HasFlag(MethodAttributes.Virtual)))
        {
            for (int index = 0; index < types.Count; index++)
            {
                types.AddRange([.. Subtypes[NameOf(types[index]).Type].Except(types)]);
            }
        }

        return from type in types
               from method in MethodsOf(type, name, member.Parameters).Concat(BodiesOf(type, name))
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

    public MethodText TextOf(MethodDefinitionHandle method)
    {
        if (!_texts.TryGetValue(method, out MethodText? text))
        {
            int address = Metadata.GetMethodDefinition(method).RelativeVirtualAddress;
            text = new MethodText(this, method, address == 0 ? null : _image.GetMethodBody(address));
            _texts.Add(method, text);
        }

        return text;
    }

    /// <summary>Whether a member is this library's, and its name cannot matter: that of a helper, a lambda or a captured local.</summary>
    public bool IsNameless(LibraryMember member)
    {
        if (member.Assembly != _name || member.Name is not { } name)
        {
            return false;
        }

        if (member.Parameters < 0)
        {
            return member.Type.Contains('<') && member.Type != MethodSummary.ConstantData;
        }

        if (!_helpers.TryGetValue(member, out bool isHelper))
        {
            MethodDefinitionHandle[] overloads = [.. _types[member.Type].SelectMany(type => MethodsOf(type, name, member.Parameters))];
            isHelper = overloads.Length > 0 && overloads.All(IsHelper);
            _helpers.Add(member, isHelper);
        }

        return isHelper;
    }

    /// <summary>The base classes and interfaces of a type, as far as this library declares them.</summary>
    public List<(string Assembly, string Type)> AncestorsOf(string type)
    {
        List<(string Assembly, string Type)> found = [(_name, type)];
        for (int index = 0; index < found.Count; index++)
        {
            if (found[index].Assembly == _name)
            {
                found.AddRange([.. _types[found[index].Type].SelectMany(ParentsOf).Except(found)]);
            }
        }

        return found.FindAll(one => one.Type != type && one.Type is not ("" or "System.Object" or "System.ValueType"));
    }

    public string TypeOf(CustomAttributeHandle attribute) =>
        Metadata.GetCustomAttribute(attribute).Constructor is { Kind: HandleKind.MemberReference } constructor
            ? NameOf(Metadata.GetMemberReference((MemberReferenceHandle)constructor).Parent).Type
            : "";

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

    private IEnumerable<(string Assembly, string Type)> ParentsOf(TypeDefinitionHandle handle)
    {
        TypeDefinition type = Metadata.GetTypeDefinition(handle);
        return type.GetInterfaceImplementations().Select(one => Metadata.GetInterfaceImplementation(one).Interface).Append(type.BaseType)
            .Select(NameOf);
    }

    private bool IsHelper(MethodDefinitionHandle handle)
    {
        MethodAttributes attributes = Metadata.GetMethodDefinition(handle).Attributes;
        return (attributes & (MethodAttributes.Virtual | MethodAttributes.RTSpecialName)) == 0
            && (attributes & MethodAttributes.MemberAccessMask) is MethodAttributes.Private or MethodAttributes.Assembly;
    }

    /// <summary>Such as the <c>Compare</c> that a sort calls. Those that the compiler gives a record follow from its members.</summary>
    private IEnumerable<MethodDefinitionHandle> CallbacksOf(string type)
    {
        List<(string Assembly, string Type)> ancestors = AncestorsOf(type);
        bool hasForeignAncestor = ancestors.Exists(one => one.Assembly != _name);
        return from owner in ancestors.Where(one => one.Assembly == _name).Select(one => one.Type).Prepend(type).SelectMany(one => _types[one])
               from handle in Metadata.GetTypeDefinition(owner).GetMethods()
               let method = Metadata.GetMethodDefinition(handle)
               let name = Metadata.GetString(method.Name)
               where method.Attributes.HasFlag(MethodAttributes.Virtual) && method.RelativeVirtualAddress != 0
                   && (hasForeignAncestor || name is nameof(ToString) or nameof(Equals) or nameof(GetHashCode))
                   && !method.GetCustomAttributes().Any(one => TypeOf(one) == "System.Runtime.CompilerServices.CompilerGeneratedAttribute")
               select handle;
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
