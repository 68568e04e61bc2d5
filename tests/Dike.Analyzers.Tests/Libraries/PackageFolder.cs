using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>Assemblies as files, with their symbols and sources in them. Each is written once.</summary>
public sealed class PackageFolder : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dike-packages-");
    private readonly Dictionary<(Compilation, int), PortableExecutableReference> _packed = [];

    public void Dispose() => _folder.Delete(recursive: true);

    /// <param name="library">Its code.</param>
    /// <param name="leftOut">How many of its first files are not embedded.</param>
    public PortableExecutableReference Pack(Compilation library, int leftOut = 0) =>
        _packed.GetValueOrDefault((library, leftOut)) ?? (_packed[(library, leftOut)] = Write(library, leftOut));

    private PortableExecutableReference Write(Compilation library, int leftOut)
    {
        SyntaxTree[] files = [.. library.SyntaxTrees.Select(tree => CSharpSyntaxTree.ParseText(tree.ToString(), (CSharpParseOptions)library.SyntaxTrees.First().Options, tree.FilePath, Encoding.UTF8))];
        using var image = new MemoryStream();
        EmitResult result = library.RemoveAllSyntaxTrees().AddSyntaxTrees(files).Emit(
            image,
            options: new EmitOptions(debugInformationFormat: DebugInformationFormat.Embedded),
            embeddedTexts: [.. files.Skip(leftOut).Select(tree => EmbeddedText.FromSource(tree.FilePath, tree.GetText()))]);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        string path = Path.Combine(_folder.CreateSubdirectory($"{_packed.Count}/lib/net10.0").FullName, library.AssemblyName + ".dll");
        File.WriteAllBytes(path, image.ToArray());
        return MetadataReference.CreateFromFile(path);
    }
}
