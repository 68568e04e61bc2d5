using Dike.Analyzers.Contracts;
using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>
/// Generators do not see each other's code; only an analyzer sees all of it, and can tell by the generated contract what ours has missed. Only in builds: an editor may not have
/// generated anew since the last edit.
/// </summary>
internal static class DIKE0069_GeneratedCodeUnseen
{
    public const string Id = "DIKE0069";

    /// <summary>A generated file stands in a folder that all generators share, in one for the assembly and one for the class of its generator.</summary>
    private const string OwnFolders = "Dike.Generators/Dike.Generators.DikeGenerator/";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State machine depends on what another generator declares",
        "The code of '{0}' {1}, for generators do not see each other's code; declare that yourself, as a record struct around a value does, keep the plain value, or give its type an ISurrogateConverter",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Members, base classes and types that another source generator declares are not there yet when codecs are written, and would be lost.",
        helpLinkUri: RuleCategory.HelpLink(Id),
        WellKnownDiagnosticTags.CompilationEnd);

    /// <summary>Whether both Dike's generator and another have written something. Most projects are spared the rest.</summary>
    public static bool MayApply(Compilation compilation)
    {
        string[] paths = [.. compilation.SyntaxTrees.Select(tree => tree.FilePath.Replace('\\', '/'))];
        return paths.Select(path => path.LastIndexOf(OwnFolders, StringComparison.Ordinal) is >= 0 and int at ? path.Remove(at) : null).FirstOrDefault(found => found is not null) is { } shared
            && paths.Where(path => path.StartsWith(shared, StringComparison.Ordinal)).Select(path => path.Substring(shared.Length).Split('/'))
                .Any(folders => folders.Length > 2 && folders[0] is not ("Dike.Generators" or "Dike.Analyzers"));
    }

    /// <summary>What it says of a machine with faults of its own means nothing.</summary>
    public static Diagnostic? Check(MachineShape machine, Compilation compilation, CancellationToken cancellation)
    {
        MachineModel model = MachineParser.Parse(machine, compilation, cancellation);
        if (MachineContract.GeneratedFor(model, compilation) is not { } text)
        {
            return null;
        }

        ContractSheet? written = new ContractSet(text).Find(machine.WireName);

        // Whether an import is tried depends on code that other generators may add to a type, and nothing is lost by that.
        ContractLine[] lost = [.. ContractLines.Of(model).Lines.Where(line => line.Kind != LineKind.Trial && written?.Find(line.Key.Kind, line.Name) is null)];
        string? lack = written is null ? "is only a stub, as something in its state was not there yet"
            : lost.Length == 0 ? null
            : "lacks its " + (Array.Find(lost, line => line.IsMember) ?? lost[0]).Title;
        return lack is null ? null : Diagnostic.Create(Descriptor, MachineLocation.Of(machine), machine.Type.Name, lack);
    }
}
