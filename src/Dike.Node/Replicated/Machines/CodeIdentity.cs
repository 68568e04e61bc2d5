using System.Reflection;
using Dike.Compatibility;

namespace Dike.Node.Replicated;

/// <summary>Makes <see cref="MachineType.Code"/> from the generator's hashes.</summary>
internal static class CodeIdentity
{
    public static string Of(string generated, Assembly assembly)
    {
        // The directory is Dike's own machine, and changes by feature level. A node refuses any other machine without hashes.
        if (generated.Length == 0 || assembly == typeof(CodeIdentity).Assembly)
        {
            return "";
        }

        return string.Concat(CodePart.Parse(generated).Parts.Select(part => $"{part.Name} {LoadedCode.HashOf(part, assembly)}\n"));
    }
}
