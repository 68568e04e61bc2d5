using System.Reflection;
using System.Runtime.Loader;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Generators.Tests.Identity;

/// <summary>Builds a project with a machine <c>M</c>, and reads the identity of its code as a node does.</summary>
internal static class BuiltCode
{
    public static string Of(CSharpCompilation project, params byte[][] libraries) => Load(Emit(Generate(project)), libraries);

    public static Compilation Generate(CSharpCompilation project)
    {
        Consumer.Driver().AddGenerators([new IdentityGenerator().AsSourceGenerator(), new BlockGenerator().AsSourceGenerator()])
            .AddAdditionalTexts([new LibraryList()])
            .RunGeneratorsAndUpdateCompilation(project, out Compilation output, out var problems, TestContext.Current.CancellationToken);
        Assert.Empty(problems);
        return output;
    }

    public static byte[] Emit(Compilation project, EmitOptions? options = null)
    {
        using var image = new MemoryStream();
        EmitResult result = project.WithOptions(project.Options.WithGeneralDiagnosticOption(ReportDiagnostic.Default))
            .Emit(image, options: options, cancellationToken: TestContext.Current.CancellationToken);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics.Where(problem => problem.Severity == DiagnosticSeverity.Error)));
        return image.ToArray();
    }

    public static string Load(byte[] project, params byte[][] libraries)
    {
        var context = new AssemblyLoadContext("Identity");
        Assembly[] loaded = [.. libraries.Append(project).Select(image => context.LoadFromStream(new MemoryStream(image)))];
        return ((MachineType)Activator.CreateInstance(typeof(MachineType<>).MakeGenericType(loaded[^1].GetType("M")!))!).Code;
    }

    /// <summary>The names of the parts of the older build that the newer one does not have with the same hash.</summary>
    public static string Changed(string older, string newer) =>
        string.Join(", ", older.Split('\n').Except(newer.Split('\n')).Select(line => line[..line.LastIndexOf(' ')]));

    /// <summary>As MSBuild writes it, with a line break after its last path.</summary>
    private sealed class LibraryList : AdditionalText
    {
        public override string Path => "obj/App.DikeLibraries.txt";

        public override SourceText GetText(CancellationToken cancellationToken = default) =>
            SourceText.From(typeof(IDikeClient).Assembly.Location + "\n");
    }
}
