using System.Reflection;
using System.Reflection.Metadata;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// Reads what a compiled library refers to (the MemberRef table; ECMA-335, II.22.25). If no name there has a row, nothing is native or static and changeable, and the same holds for the
/// libraries behind it, all of it is deterministic. Otherwise nothing is known: the table does not say which method uses what.
/// </summary>
internal sealed class LibraryScreen(Compilation compilation)
{
    private static readonly HashSet<string> Suspects =
    [
        .. CatalogueText.Rows.Values.Where(row => row is { Verdict: <= Verdict.Warning, Condition: not (Condition.Language or Condition.Hashes or Condition.ByHistory or Condition.Ties) })
            .Where(row => row.Condition != Condition.Used)
            .Select(row => row.Path.Replace('#', '.')),
    ];

    /// <summary>What is wrong wherever a handler gets to it, and is seldom there by chance.</summary>
    private static readonly HashSet<string> Grave =
    [
        .. CatalogueText.Rows.Values.Where(row => row is { Verdict: Verdict.Error, Condition: Condition.Always, Fault: Fault.Clock or Fault.Random or Fault.Guid or Fault.IO or Fault.Environment })
            .Select(row => row.Path.Replace('#', '.')),
    ];

    /// <summary>Members that have a milder row than their type, and the one by which each generated regular expression asks for its timeout.</summary>
    private static readonly HashSet<string> Mild = [.. CatalogueText.Rows.Values.Where(row => !row.IsType).Select(row => row.Path.Replace('#', '.')).Except(Grave), "System.AppContext.GetData"];

    private readonly HashSet<IAssemblySymbol> _seen = new(SymbolEqualityComparer.Default);

    /// <summary>Whether the user can have it built anew: a package has its assemblies in <c>lib/net10.0</c> or the like.</summary>
    public bool IsOfUser(IAssemblySymbol assembly) => compilation.GetMetadataReference(assembly) is var reference && (reference is CompilationReference
        || (reference is PortableExecutableReference { FilePath: { } path } && Path.GetFileName(Path.GetDirectoryName(Path.GetDirectoryName(path))) is not ("lib" or "ref")));

    /// <summary>A clock, randomness or I/O that some code refers to, for an assembly and each one behind it, as far as they are the user's.</summary>
    public List<(string Assembly, string Use)> AlarmsAbout(IAssemblySymbol assembly)
    {
        (List<(string, string)> alarms, HashSet<IAssemblySymbol> seen) = ([], new(SymbolEqualityComparer.Default));
        for (var open = new Queue<IAssemblySymbol>([assembly]); open.Count > 0;)
        {
            IAssemblySymbol next = open.Dequeue();
            if (seen.Add(next) && !Symbols.IsFramework(next) && IsOfUser(next) && compilation.GetMetadataReference(next) is PortableExecutableReference reference)
            {
                using var metadata = (AssemblyMetadata)reference.GetMetadata();
                alarms.AddRange(metadata.GetModules().SelectMany(module => UsesIn(module.GetMetadataReader(), Grave)).Where(use => !Mild.Contains(use)).Take(1).Select(use => (next.Name, use)));
                next.Modules.SelectMany(module => module.ReferencedAssemblySymbols).ToList().ForEach(open.Enqueue);
            }
        }

        return alarms;
    }

    /// <summary>How a doubt begins that a reference assembly has caused.</summary>
    public static string Unseen(string assembly) => $"the code of {assembly} cannot be seen from here";

    /// <summary>Why the library may not be deterministic; null if it is.</summary>
    public string? DoubtAbout(IAssemblySymbol assembly)
    {
        if (Symbols.IsFramework(assembly) || !_seen.Add(assembly))
        {
            return null;
        }

        if (compilation.GetMetadataReference(assembly) is not PortableExecutableReference reference || SymbolNames.HasAttribute(assembly, "System.Runtime.CompilerServices.ReferenceAssemblyAttribute"))
        {
            return Unseen(assembly.Name);
        }

        using var metadata = (AssemblyMetadata)reference.GetMetadata();
        return metadata.GetModules().Select(module => module.GetMetadataReader()).SelectMany(SuspectsIn).Select(suspect => $"some code of {assembly.Name} uses {suspect}").FirstOrDefault()
            ?? assembly.Modules.SelectMany(module => module.ReferencedAssemblySymbols).Select(DoubtAbout).FirstOrDefault(doubt => doubt is not null);
    }

    private static IEnumerable<string> UsesIn(MetadataReader reader, HashSet<string> sought)
    {
        foreach (MemberReference member in reader.MemberReferences.Select(reader.GetMemberReference))
        {
            string type = NameOf(member.Parent, reader);
            string name = reader.GetString(member.Name);
            string path = $"{type}.{(name.StartsWith("get_", StringComparison.Ordinal) || name.StartsWith("set_", StringComparison.Ordinal) ? name.Substring("get_".Length) : name)}";

            // The compiler asks for the thread in every iterator.
            if ((sought.Contains(type) || sought.Contains(path)) && path != "System.Environment.CurrentManagedThreadId")
            {
                yield return path;
            }
        }
    }

    private static IEnumerable<string> SuspectsIn(MetadataReader reader)
    {
        foreach (string use in UsesIn(reader, Suspects))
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
            if ((field.Attributes & (FieldAttributes.Static | FieldAttributes.InitOnly | FieldAttributes.Literal)) == FieldAttributes.Static
                && reader.GetString(reader.GetTypeDefinition(field.GetDeclaringType()).Name) is var owner && !owner.StartsWith("<", StringComparison.Ordinal))
            {
                yield return $"the static field {owner}.{reader.GetString(field.Name)}";
            }
        }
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
