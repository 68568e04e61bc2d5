using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Dike.Compatibility;
using Dike.Node.Replicated;

namespace Dike.Node.Runtime;

/// <summary>What a node tells its clients about a machine.</summary>
internal static class PublishedSchemas
{
    private static readonly Version FirstWithCodeNotes = new(0, 6);

    /// <summary>
    /// Adds <see cref="SchemaNote.CodeIsNoted"/>. The generator does not write that itself, because any new string changes the hash of a library,
    /// and so the code hashes of the machines that use it.
    /// </summary>
    public static string Of(MachineType machine) =>
        machine.Contract.Published + (HasCodeNotes(machine.Assembly) ? SchemaNote.CodeIsNoted.ToLine(machine.Contract.Name) : "");

    /// <summary>A native app has no list of references, and counts as built with one release.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "An assembly with a machine keeps its reference to Dike.")]
    private static bool HasCodeNotes(Assembly assembly) => !RuntimeFeature.IsDynamicCodeCompiled
        || !Array.Exists(assembly.GetReferencedAssemblies(), one => one.Name == "Dike" && one.Version < FirstWithCodeNotes);
}
