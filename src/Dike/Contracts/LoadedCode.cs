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
    public static string HashOf(CodePart part, Assembly owner) => HashOf(part, name => Find(name, owner));

    /// <param name="part">What the generator has hashed.</param>
    /// <param name="find">Finds a library by its name. A node loads it, and a tool reads its file.</param>
    public static string HashOf(CodePart part, Func<string, DeployedLibrary?> find)
    {
        var modules = new SortedSet<Guid>();
        foreach ((string name, Guid hashed) in part.Libraries)
        {
            if (find(name) is { } library && library.Module != hashed)
            {
                AddModules(library, modules);
            }
        }

        return modules.Count == 0
            ? part.Hash
            : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(part.Hash + string.Concat(modules))))[..CodePart.HashDigits];
    }

    private static void AddModules(DeployedLibrary library, SortedSet<Guid> modules)
    {
        foreach (AssemblyName name in modules.Add(library.Module) ? library.ListReferences() : [])
        {
            if (!CodePart.IsPlatform(name.Name!, name.GetPublicKeyToken() ?? []) && library.Find(name.Name!) is { } referenced)
            {
                AddModules(referenced, modules);
            }
        }
    }

    private static DeployedLibrary? Find(string name, Assembly owner) => Load(name, owner) is { } library
        ? new(library.ManifestModule.ModuleVersionId, () => ReferencesOf(library), referenced => Find(referenced, library))
        : null;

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

/// <summary>An assembly of a deployed build.</summary>
/// <param name="Module">The id of its module.</param>
/// <param name="ListReferences">Lists the assemblies that it references.</param>
/// <param name="Find">Finds one of those. Null if it is not deployed.</param>
internal sealed record DeployedLibrary(Guid Module, Func<AssemblyName[]> ListReferences, Func<string, DeployedLibrary?> Find);
