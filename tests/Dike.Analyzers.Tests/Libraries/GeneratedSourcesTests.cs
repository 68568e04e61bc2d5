using System.Collections.Immutable;
using System.Text;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Emit;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>The clock stands in code that was written by hand, behind a call that binds only with what a generator has written.</summary>
public sealed class GeneratedSourcesTests : IDisposable
{
    private const string Clock = "DIKE0001 A → Rules.Of → Line.Stamp → Environment.TickCount";
    private const string Unknown = "DIKE0007 A → Rules.Of; Library was built without debug symbols, which lead to its code; add <DebugType>portable";

    private const string Written = """
        public static partial class Rules { public static int Of() { var line = Mapped(); return line.Stamp(); } }
        public sealed class Line { public int Stamp() => System.Environment.TickCount; }
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dike-symbols-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Assembly => Path.Combine(_folder.FullName, "Library.dll");

    private string Symbols => Path.ChangeExtension(Assembly, "pdb");

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>The compiler deflates all but the shortest texts. The short one also has the name of the file that was written by hand.</summary>
    [SampledTheory]
    [InlineData(DebugInformationFormat.PortablePdb, 0, "DEBUG")]
    [InlineData(DebugInformationFormat.PortablePdb, 500, "DEBUG")]
    [InlineData(DebugInformationFormat.Embedded, 500, "DEBUG")]
    [InlineData(DebugInformationFormat.PortablePdb, 0, FactsGenerator.Always)]
    public async Task Code_InTheSymbols_IsFollowed(DebugInformationFormat format, int padding, string symbol) => AssertSays(Clock, await BuildAsync(Compile(format, padding, symbol)));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(null)]
    [InlineData("no symbols")]
    public async Task Code_WithoutReadableSymbols_IsRefused(string? content)
    {
        CSharpCompilation written = Compile(DebugInformationFormat.PortablePdb, 0, "DEBUG");
        File.Delete(Symbols);
        if (content is not null)
        {
            await File.WriteAllTextAsync(Symbols, content, Token);
        }

        ImmutableArray<Diagnostic> said = await BuildAsync(written);

        AssertSays(Unknown, said);
        Assert.Equal(DiagnosticSeverity.Error, said[0].Severity);
    }

    /// <summary>All files are embedded, as some projects ask for, under paths that a build server has mapped.</summary>
    private CSharpCompilation Compile(DebugInformationFormat format, int padding, string symbol)
    {
        SyntaxTree own = Parsed(Written, "Rules.cs");
        SyntaxTree generated = Parsed("partial class Rules { static Line Mapped() => new(); }" + new string(' ', padding), $"/_/obj/Mapper/Mapper.MapGenerator/{(padding == 0 ? "Rules.cs" : "Rules.g.cs")}");
        SyntaxTree mapped = Parsed(Written, "/_/src/Rules.cs");
        CSharpCompilation empty = Library("").RemoveAllSyntaxTrees();
        IEnumerable<SyntaxTree> facts = WithFacts(empty.AddSyntaxTrees(mapped), symbol).SyntaxTrees.Skip(1);
        using FileStream image = File.Create(Assembly);
        using FileStream? symbols = format == DebugInformationFormat.Embedded ? null : File.Create(Symbols);
        EmitResult result = empty.AddSyntaxTrees([mapped, generated, .. facts]).Emit(
            image,
            symbols,
            options: new EmitOptions(debugInformationFormat: format, pdbFilePath: "/_/obj/Library.pdb"),
            embeddedTexts: [.. new[] { mapped, generated }.Select(tree => EmbeddedText.FromSource(tree.FilePath, tree.GetText(Token)))],
            cancellationToken: Token);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        return empty.AddSyntaxTrees(own);

        static SyntaxTree Parsed(string text, string path) => CSharpSyntaxTree.ParseText(text, AnalyzerRun.Parse, path, Encoding.UTF8, Token);
    }

    private async Task<ImmutableArray<Diagnostic>> BuildAsync(CSharpCompilation written) => await AnalyzerRun.DiagnosticsAsync(
        AnalyzerRun.Compile(Shop.Source("[Command] public int A() => Rules.Of();")).AddReferences(MetadataReference.CreateFromImage(await File.ReadAllBytesAsync(Assembly, Token), filePath: "bin/Debug/net10.0/Library.dll")),
        new AnalyzerOptions([.. SourcesOf(written, Assembly)]));
}
