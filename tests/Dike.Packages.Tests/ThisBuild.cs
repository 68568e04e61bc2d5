using System.Reflection;

namespace Dike.Packages.Tests;

/// <summary>What the project file says of the build that made these tests.</summary>
internal static class ThisBuild
{
    public static string Root => ValueOf(nameof(Root));

    public static string Configuration => ValueOf(nameof(Configuration));

    /// <summary>The current patch of .NET's packages.</summary>
    public static string ExtensionsVersion => ValueOf(nameof(ExtensionsVersion));

    /// <summary>Where the packages lie that it has restored, separated by semicolons.</summary>
    public static string PackageFolders => ValueOf(nameof(PackageFolders));

    public static string CompilerServer => ValueOf(nameof(CompilerServer));

    private static string ValueOf(string key) => typeof(ThisBuild).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(one => one.Key == key).Value!;
}
