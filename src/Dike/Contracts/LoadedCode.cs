using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.Loader;
using System.Security.Cryptography;
using System.Text;
using Dike.Compatibility;

namespace Dike;

/// <summary>
/// Fits the generator's hashes to the code that runs. The process may run another build of a library than the generator hashed:
/// the app resolved a newer package, or a file was replaced. Such a library counts by its module id.
/// </summary>
internal static class LoadedCode
{
    public static string HashOf(CodePart part, Assembly owner)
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
