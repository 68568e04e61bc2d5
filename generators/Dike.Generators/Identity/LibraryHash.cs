using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Dike.Compatibility;

namespace Dike.Generators.Identity;

/// <summary>
/// Hashes the code, data and metadata of an assembly (ECMA-335, II.22). It leaves out what differs between builds of one source: the module id,
/// versions, assembly attributes, paths, and the offsets that those shift.
/// </summary>
internal sealed class LibraryHash(PEReader image, MetadataReader metadata, IncrementalHash hash)
{
    /// <summary>The tables that hold no offsets, so that their bytes can be hashed as they are.</summary>
    private static readonly TableIndex[] PlainTables =
    [
        TableIndex.InterfaceImpl, TableIndex.ClassLayout, TableIndex.FieldLayout, TableIndex.PropertyMap, TableIndex.MethodSemantics,
        TableIndex.MethodImpl, TableIndex.NestedClass, TableIndex.GenericParamConstraint,
    ];

    /// <summary>The compiler puts a hash of the source path into the name of a file-local type.</summary>
    private static readonly Regex PathHash = new(">F[0-9A-F]{64}__");

    public static string Of(PEReader image)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var library = new LibraryHash(image, image.GetMetadataReader(), hash);
        library.AddTables();
        library.AddStrings();
        library.AddData();
        return Convert.ToBase64String(hash.GetHashAndReset());
    }

    private void AddTables()
    {
        for (TableIndex table = TableIndex.TypeRef; table <= TableIndex.GenericParamConstraint; table++)
        {
            int rows = metadata.GetTableRowCount(table);
            if (PlainTables.Contains(table))
            {
                Add(image.GetMetadata().GetContent(metadata.GetTableMetadataOffset(table), rows * metadata.GetTableRowSize(table)).ToArray());
            }

            for (int row = 1; row <= rows; row++)
            {
                Array.ForEach(ColumnsOf(table, row), Add);
            }
        }
    }

    private object[] ColumnsOf(TableIndex table, int row) => table switch
    {
        TableIndex.TypeRef when metadata.GetTypeReference(MetadataTokens.TypeReferenceHandle(row)) is var type =>
            [type.ResolutionScope, type.Namespace, type.Name],
        TableIndex.TypeDef when metadata.GetTypeDefinition(MetadataTokens.TypeDefinitionHandle(row)) is var type =>
            [(int)type.Attributes, type.Namespace, type.Name, type.BaseType, type.GetFields().Count, type.GetMethods().Count],
        TableIndex.Field when metadata.GetFieldDefinition(MetadataTokens.FieldDefinitionHandle(row)) is var field =>
            [(int)field.Attributes, field.Name, field.Signature],
        TableIndex.MethodDef when metadata.GetMethodDefinition(MetadataTokens.MethodDefinitionHandle(row)) is var method =>
            [(int)method.Attributes, (int)method.ImplAttributes, method.Name, method.Signature, method.GetImport().Name, BodyOf(method)],
        TableIndex.Param when metadata.GetParameter(MetadataTokens.ParameterHandle(row)) is var parameter =>
            [(int)parameter.Attributes, parameter.Name],
        TableIndex.MemberRef when metadata.GetMemberReference(MetadataTokens.MemberReferenceHandle(row)) is var member =>
            [member.Parent, member.Name, member.Signature],
        TableIndex.Constant when metadata.GetConstant(MetadataTokens.ConstantHandle(row)) is var constant => [constant.Parent, constant.Value],
        TableIndex.CustomAttribute when metadata.GetCustomAttribute(MetadataTokens.CustomAttributeHandle(row)) is var attribute
            && !DescribesBuild(attribute) => [attribute.Parent, attribute.Constructor, attribute.Value],
        TableIndex.MethodSpec when metadata.GetMethodSpecification(MetadataTokens.MethodSpecificationHandle(row)) is var method =>
            [method.Method, method.Signature],
        TableIndex.GenericParam => [(int)metadata.GetGenericParameter(MetadataTokens.GenericParameterHandle(row)).Attributes],
        TableIndex.StandAloneSig => [metadata.GetStandaloneSignature(MetadataTokens.StandaloneSignatureHandle(row)).Signature],
        TableIndex.TypeSpec => [metadata.GetTypeSpecification(MetadataTokens.TypeSpecificationHandle(row)).Signature],
        TableIndex.AssemblyRef => [metadata.GetAssemblyReference(MetadataTokens.AssemblyReferenceHandle(row)).Name],
        TableIndex.ManifestResource => [metadata.GetManifestResource(MetadataTokens.ManifestResourceHandle(row)).Name],
        _ => [],
    };

    private bool DescribesBuild(CustomAttribute attribute) => attribute.Parent.Kind == HandleKind.AssemblyDefinition
        || (attribute.Constructor.Kind == HandleKind.MemberReference
            && metadata.GetMemberReference((MemberReferenceHandle)attribute.Constructor).Parent is { Kind: HandleKind.TypeReference } type
            && metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)type).Name)
                is "GeneratedCodeAttribute" or "IteratorStateMachineAttribute" or "AsyncStateMachineAttribute");

    private byte[] BodyOf(MethodDefinition method) => method.RelativeVirtualAddress is not 0 and int address
        ? [.. image.GetSectionData(address).GetContent(0, image.GetMethodBody(address).Size)]
        : [];

    private void AddStrings()
    {
        for (UserStringHandle next = metadata.GetNextHandle(default(UserStringHandle)); !next.IsNil; next = metadata.GetNextHandle(next))
        {
            // The hashes of the library's own machines hold module ids.
            if (metadata.GetUserString(next) is var text && !text.StartsWith(CodePart.Header, StringComparison.Ordinal))
            {
                Add(Encoding.UTF8.GetBytes(text));
            }
        }
    }

    /// <summary>Embedded resources, and the contents of constant arrays, which the compiler puts at the end of a section.</summary>
    private void AddData()
    {
        if (image.PEHeaders.CorHeader!.ResourcesDirectory is { Size: > 0 } resources)
        {
            Add(image.GetSectionData(resources.RelativeVirtualAddress).GetContent(0, resources.Size).ToArray());
        }

        int[] addresses = [.. metadata.FieldDefinitions.Select(one => metadata.GetFieldDefinition(one).GetRelativeVirtualAddress()).Except([0])];
        if (addresses.Length > 0)
        {
            Add(image.GetSectionData(addresses.Min()).GetContent().ToArray());
        }
    }

    private void Add(object column)
    {
        byte[] bytes = column switch
        {
            int number => BitConverter.GetBytes(number),
            EntityHandle row => BitConverter.GetBytes(MetadataTokens.GetToken(row)),
            StringHandle name => Encoding.UTF8.GetBytes(PathHash.Replace(metadata.GetString(name), "")),
            BlobHandle blob => metadata.GetBlobBytes(blob),
            _ => (byte[])column,
        };
        hash.AppendData(BitConverter.GetBytes(bytes.Length));
        hash.AppendData(bytes);
    }
}
