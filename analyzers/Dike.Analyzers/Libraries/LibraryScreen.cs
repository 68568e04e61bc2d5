using System.Reflection;
using System.Reflection.Metadata;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// Reads what a package refers to (the MemberRef table; ECMA-335, II.22.25). If no name there has a row, nothing is native or static and changeable,
/// and the same holds for the libraries behind it, all of it is deterministic. Otherwise nothing is known: the table does not say which method uses
/// what.
/// </summary>
internal sealed class LibraryScreen(Compilation compilation)
{
    private static readonly HashSet<string> Suspects =
    [
        .. CatalogueText.Rows.Values.Where(row => row is { Verdict: <= Verdict.Warning, Condition: not (Condition.Language or Condition.Hashes or Condition.ByHistory or Condition.Ties) })
            .Where(row => row.Condition != Condition.Used)
            .Select(row => row.Path.Replace('#', '.')),
    ];

    private readonly HashSet<IAssemblySymbol> _seen = new(SymbolEqualityComparer.Default);

    /// <summary>Whether the catalogue speaks for it: what that does not name is deterministic.</summary>
    public static bool IsCatalogued(IAssemblySymbol assembly) => Symbols.IsFramework(assembly)
        || (assembly.Name == "NodaTime" && assembly.Identity.GetDisplayName().EndsWith("=4226afe0d9b296d1", StringComparison.Ordinal));

    /// <summary>The full name of a member of another assembly.</summary>
    public static string PathOf(MemberReference member, MetadataReader reader) => $"{NameOf(member.Parent, reader)}.{reader.GetString(member.Name)}";

    /// <summary>Why the library may not be deterministic; null if it is.</summary>
    public string? DoubtAbout(IAssemblySymbol assembly)
    {
        if (IsCatalogued(assembly) || !_seen.Add(assembly))
        {
            return null;
        }

        if (compilation.GetMetadataReference(assembly) is not PortableExecutableReference reference || SymbolNames.HasAttribute(assembly, "System.Runtime.CompilerServices.ReferenceAssemblyAttribute"))
        {
            return $"the code of {assembly.Name} cannot be seen from here";
        }

        using var metadata = (AssemblyMetadata)reference.GetMetadata();
        return metadata.GetModules().Select(module => module.GetMetadataReader()).SelectMany(SuspectsIn).Select(suspect => $"some code of {assembly.Name} uses {suspect}").FirstOrDefault()
            ?? assembly.Modules.SelectMany(module => module.ReferencedAssemblySymbols).Select(DoubtAbout).FirstOrDefault(doubt => doubt is not null);
    }

    private static IEnumerable<string> UsesIn(MetadataReader reader)
    {
        foreach (MemberReference member in reader.MemberReferences.Select(reader.GetMemberReference))
        {
            string type = NameOf(member.Parent, reader);
            string name = reader.GetString(member.Name);
            string path = $"{type}.{(name.StartsWith("get_", StringComparison.Ordinal) || name.StartsWith("set_", StringComparison.Ordinal) ? name.Substring("get_".Length) : name)}";

            // The compiler asks for the thread in every iterator.
            if ((Suspects.Contains(type) || Suspects.Contains(path)) && path != "System.Environment.CurrentManagedThreadId")
            {
                yield return path;
            }
        }
    }

    private static IEnumerable<string> SuspectsIn(MetadataReader reader)
    {
        foreach (string use in UsesIn(reader))
        {
            yield return use;
        }

        if (reader.MethodDefinitions.Any(method => (reader.GetMethodDefinition(method).Attributes & MethodAttributes.PinvokeImpl) != 0))
        {
            yield return "native code";
        }

        foreach (FieldDefinition field in reader.FieldDefinitions.Select(reader.GetFieldDefinition))
        {
            // The compiler keeps delegates and constant arrays in static fields of types that it names with <.
            if ((field.Attributes & (FieldAttributes.Static | FieldAttributes.Literal)) == FieldAttributes.Static
                && (!field.Attributes.HasFlag(FieldAttributes.InitOnly) || HoldsObject(reader.GetBlobReader(field.Signature)))
                && reader.GetString(reader.GetTypeDefinition(field.GetDeclaringType()).Name) is var owner && !owner.StartsWith("<", StringComparison.Ordinal))
            {
                yield return $"the static field {owner}.{reader.GetString(field.Name)}";
            }
        }
    }

    /// <summary>Whether a field's type is an array or a class other than string, whose object code could change (ECMA-335, II.23.2.4).</summary>
    private static bool HoldsObject(BlobReader signature)
    {
        const byte Class = 0x12;
        signature.ReadSignatureHeader();
        byte kind = signature.ReadByte();
        return (kind == (byte)SignatureTypeCode.GenericTypeInstance ? signature.ReadByte() : kind)
            is Class or (byte)SignatureTypeCode.SZArray or (byte)SignatureTypeCode.Array or (byte)SignatureTypeCode.Object;
    }

    private static string NameOf(EntityHandle type, MetadataReader reader)
    {
        if (type.Kind == HandleKind.TypeSpecification)
        {
            BlobReader signature = reader.GetBlobReader(reader.GetTypeSpecification((TypeSpecificationHandle)type).Signature);
            bool isGeneric = signature.ReadSignatureTypeCode() == SignatureTypeCode.GenericTypeInstance && signature.ReadSignatureTypeCode() == SignatureTypeCode.TypeHandle;
            type = isGeneric ? signature.ReadTypeHandle() : default;
        }

        return type.Kind == HandleKind.TypeReference && reader.GetTypeReference((TypeReferenceHandle)type) is var reference ? $"{reader.GetString(reference.Namespace)}.{reader.GetString(reference.Name)}" : "";
    }
}
