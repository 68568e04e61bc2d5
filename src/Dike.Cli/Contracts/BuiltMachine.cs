using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Cli.Contracts;

/// <summary>What an assembly says of a machine besides its contract.</summary>
/// <param name="Code">The hash of each part of its code.</param>
/// <param name="Schema">The contract with the notes for migration.</param>
/// <param name="Guards">See <see cref="VersionGuards"/>.</param>
internal sealed record BuiltMachine(Dictionary<string, string> Code, MachineSchema Schema, string Guards)
{
    /// <summary>The parts of an earlier build that this one may run differently, so that the state is handed over.</summary>
    public string[] Unguarded(BuiltMachine older) =>
        VersionGuards.Unguarded(older.Code, Code, (int)older.Schema.Sheet.Head!.Version, (int)Schema.Sheet.Head!.Version, Guards);

    /// <summary>By wire name. Empty for contract files, and for assemblies that a generator before 0.3 compiled.</summary>
    /// <param name="path">What <see cref="ContractSource"/> has read.</param>
    /// <param name="contracts">Its contracts.</param>
    public static Dictionary<string, BuiltMachine> AllIn(string path, ContractSet contracts)
    {
        if (!File.Exists(path) || !Path.GetExtension(path).Equals(".dll", StringComparison.OrdinalIgnoreCase))
        {
            return [];
        }

        try
        {
            using var image = new PEReader(File.OpenRead(path));
            return AllIn(image.GetMetadataReader(), contracts);
        }
        catch (Exception error) when (error is IOException or BadImageFormatException or FormatException or IndexOutOfRangeException)
        {
            throw new UsageException($"'{path}' cannot be read: {error.Message}", error);
        }
    }

    private static Dictionary<string, BuiltMachine> AllIn(MetadataReader metadata, ContractSet contracts)
    {
        List<string> literals = [];
        for (UserStringHandle next = metadata.GetNextHandle(default(UserStringHandle)); !next.IsNil; next = metadata.GetNextHandle(next))
        {
            literals.Add(metadata.GetUserString(next));
        }

        Guid module = metadata.GetGuid(metadata.GetModuleDefinition().Mvid);
        Dictionary<string, BuiltMachine> machines = [];
        foreach (ContractSheet sheet in contracts.Sheets)
        {
            if (Find($"{CodePart.Header}{sheet.Machine}\n") is { } code)
            {
                machines[sheet.Machine] = new(
                    CodePart.Parse(code).Parts.ToDictionary(part => part.Name, part => HashOf(part, module)),
                    MachineSchema.Parse(sheet + Find($"# {sheet.Machine} {SchemaNote.Order} "), sheet.Machine),
                    Find(VersionGuards.HeaderOf(sheet.Machine)) ?? "");
            }
        }

        return machines;

        string? Find(string start) => literals.Find(text => text.StartsWith(start, StringComparison.Ordinal));
    }

    /// <summary>Code that the generator could not read may differ between any two builds.</summary>
    private static string HashOf(CodePart part, Guid module) =>
        part.Libraries.Any(library => library.Module == Guid.Empty) ? part.Hash + module : part.Hash;
}
