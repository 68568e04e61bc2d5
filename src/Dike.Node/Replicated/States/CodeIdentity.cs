using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.Loader;
using System.Security.Cryptography;
using System.Text;
using Dike.Compatibility;

namespace Dike.Node.Replicated;

/// <summary>
/// Makes <see cref="MachineType.Code"/> from the generator's hashes. The process may run another build of a library than the generator hashed:
/// the app resolved a newer package, or a file was replaced. Such a library counts by its module id.
/// </summary>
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
        return string.Concat(parts.Select(part => $"{part.Name} {HashOf(part, assembly)}\n"));
    }

    private static string HashOf(CodePart part, Assembly owner)
    {
        var modules = new SortedSet<Guid>();
        foreach ((string name, Guid hashed) in part.Libraries)
        {
            if (Load(name, owner) is { } library && library.ManifestModule.ModuleVersionId != hashed)
            {
                AddModules(library, modules);
            }
        }

        return modules.Count == 0
            ? part.Hash
            : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(part.Hash + string.Concat(modules))))[..CodePart.HashDigits];
    }

    private static void AddModules(Assembly assembly, SortedSet<Guid> modules)
    {
        foreach (AssemblyName name in modules.Add(assembly.ManifestModule.ModuleVersionId) ? ReferencesOf(assembly) : [])
        {
            if (!CodePart.IsPlatform(name.Name!, name.GetPublicKeyToken() ?? []) && Load(name.Name!, assembly) is { } library)
            {
                AddModules(library, modules);
            }
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "A reference that was trimmed has no code that runs.")]
    private static AssemblyName[] ReferencesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetReferencedAssemblies();
        }
        catch (PlatformNotSupportedException)
        {
            // Native AOT does not keep them.
            return [];
        }
    }

    /// <summary>Null for a library that is not deployed, and so cannot run.</summary>
    private static Assembly? Load(string name, Assembly owner)
    {
        try
        {
            return name == owner.GetName().Name
                ? owner
                : (AssemblyLoadContext.GetLoadContext(owner) ?? AssemblyLoadContext.Default).LoadFromAssemblyName(new AssemblyName { Name = name });
        }
        catch (Exception exception) when (exception is FileNotFoundException or FileLoadException or BadImageFormatException)
        {
            return null;
        }
    }
}
