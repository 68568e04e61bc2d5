using System.Reflection;
using Dike.Compatibility;

namespace Dike.Node.Replicated;

/// <summary>Makes <see cref="MachineType.Code"/> from the generator's hashes.</summary>
internal static class CodeIdentity
{
    public static string Of(string generated, Assembly assembly)
    {
        // The directory is Dike's own machine, and changes by feature level.
        if (assembly == typeof(CodeIdentity).Assembly)
        {
            return "";
        }

        CodePart[] parts = generated.Length > 0
            ? CodePart.Parse(generated).Parts
            : [new(CodePart.Machine, "", [(assembly.GetName().Name!, Guid.Empty)])];
        return string.Concat(parts.Select(part => $"{part.Name} {LoadedCode.HashOf(part, assembly)}\n"));
    }
}
