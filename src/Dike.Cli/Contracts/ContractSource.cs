using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Dike.Compatibility;

namespace Dike.Cli.Contracts;

/// <summary>Reads contracts from wherever a user has them. An assembly is only looked into: nothing of it runs, and what it references need not be there.</summary>
internal static class ContractSource
{
    /// <exception cref="UsageException">There are none, or they cannot be read.</exception>
    public static ContractSet Read(string path)
    {
        try
        {
            string[] texts = Directory.Exists(path) ? [.. new[] { ContractSet.ShippedFile, ContractSet.UnshippedFile }.Select(name => Path.Combine(path, name)).Where(File.Exists).Select(OfFile)]
                : Path.GetExtension(path).Equals(".dll", StringComparison.OrdinalIgnoreCase) ? OfAssembly(path)
                : [OfFile(path)];
            return texts.Length > 0 ? new ContractSet(texts) : throw new UsageException($"'{path}' holds no contracts. Name the assembly with the state machines, or the directory with {ContractSet.ShippedFile}.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or BadImageFormatException or ArgumentException)
        {
            throw new UsageException($"'{path}' cannot be read: {error.Message}", error);
        }
    }

    private static string OfFile(string path)
    {
        string text = File.ReadAllText(path);
        return ContractSet.FindFaults(text).FirstOrDefault() is (int line, string fault) ? throw new UsageException($"{path}({line + 1}): {fault}. Correct the line.") : text;
    }

    private static string[] OfAssembly(string path)
    {
        using var image = new PEReader(File.OpenRead(path));
        if (!image.HasMetadata)
        {
            return [];
        }

        MetadataReader metadata = image.GetMetadataReader();
        return [.. metadata.TypeDefinitions.Where(type => ConstantOf(metadata, type, "ContractHash") is not null).Select(type => ConstantOf(metadata, type, "Contract")).OfType<string>()];
    }

    private static string? ConstantOf(MetadataReader metadata, TypeDefinitionHandle type, string name) =>
    (
        from field in metadata.GetTypeDefinition(type).GetFields().Select(metadata.GetFieldDefinition)
        where metadata.StringComparer.Equals(field.Name, name) && !field.GetDefaultValue().IsNil
        let constant = metadata.GetConstant(field.GetDefaultValue())
        select metadata.GetBlobReader(constant.Value).ReadConstant(constant.TypeCode) as string
    ).FirstOrDefault();
}
