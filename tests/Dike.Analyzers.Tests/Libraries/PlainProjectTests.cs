using System.Collections.Immutable;
using System.Text;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>A referenced project that knows nothing of Dike, as it lies on the disk after its own build.</summary>
public sealed class PlainProjectTests : IDisposable
{
    private const string Source = """
        using System;
        using System.Collections.Generic;
        using System.Linq;
        public sealed record Ticket(string Name) { public Guid Id { get; init; } = Guid.NewGuid(); }
        public abstract record Paper(int Pages);
        public sealed record Order(List<int> Lines) : Paper(1) { public string Note { get; init; } = ""; public List<int> More { get; init; } = []; }
        public readonly record struct Money(long Cents)
        {
            public static Money operator +(Money a, Money b) => new(a.Cents + b.Cents + Random.Shared.Next());
        }

        public sealed record Booking(DateTime At) { public DateTime At { get; } = At > DateTime.UtcNow ? At : throw new ArgumentException("past"); }
        public static class Rules
        {
            public static readonly int Started = Environment.TickCount;
            public static int Late => Environment.TickCount;
            public static int Twice(int n) => 2 * n;
            public static string Any(HashSet<string> all) => all.First();
            public static void Trim(List<int> all) => all.Clear();
            public static string Host(string id) => TimeZoneInfo.FindSystemTimeZoneById(id).Id;
            public static string Shipped(string id) => NodaTime.DateTimeZoneProviders.Tzdb[id].Id;
        #if LATE
            public static int Maybe() => Environment.TickCount;
        #else
            public static int Maybe() => 1;
        #endif
        }
        """;

    private const string Late = "[Command] public int A() => Rules.Late;";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dike-plain-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string SourceFile => Path.Combine(_folder.CreateSubdirectory("src/Library").FullName, "Rules.cs");

    private string Assembly => Path.Combine(_folder.CreateSubdirectory("out/Debug/net10.0").FullName, "Library.dll");

    public void Dispose() => _folder.Delete(recursive: true);

    [SampledTheory]
    [InlineData("[Command] public Guid A() => new Ticket(name).Id;", "DIKE0003 A → new Ticket() → Ticket.Id → Guid.NewGuid")]
    [InlineData("[Command] public Money A(Money m) => m + m;", "DIKE0002 A → Money.operator +")]
    [InlineData("[Command] public int A() => Rules.Started;", "DIKE0001 A → Rules.Started → Environment.TickCount")]
    [InlineData(Late, "DIKE0001 A → Rules.Late → Environment.TickCount")]
    [InlineData("[Command] public int A() => Rules.Maybe();", "DIKE0001 A → Rules.Maybe")]
    [InlineData("[Command] public string A() => Rules.Any(tags);", "DIKE0005 A → Rules.Any")]
    [InlineData("[Query] public int A() { Rules.Trim(numbers); return 0; }", "DIKE0052 A → Rules.Trim")]
    [InlineData("[Command] public string A() => Rules.Host(name);", "DIKE0030 A → Rules.Host → TimeZoneInfo.FindSystemTimeZoneById; look the zone up")]
    [InlineData("[Command] public void A(Booking booking) { }", "DIKE0150 new Booking() → Booking.At → DateTime.UtcNow")]
    [InlineData("[Command] public string A(Ticket sent) => Rules.Shipped(sent.Name) + Rules.Twice(new Order([1]).Pages);", "")]
    [InlineData("[Command] public Ticket A(CommandContext context) => new Ticket(name) { Id = context.NewGuid() };", "")]
    public async Task Code_InABuildAndInAnEditor_IsCheckedLikeTheOwn(string members, string expected)
    {
        CSharpCompilation library = Build(SourceFile);

        ImmutableArray<Diagnostic> said = await CheckAsync(members);

        AssertSays(expected, said);
        Assert.All(said, one => Assert.Equal(DiagnosticSeverity.Error, one.Severity));
        AssertSays(expected, await AnalyzerRun.DiagnosticsAsync(
            AnalyzerRun.Compile(Shop.Source(members)).AddReferences(library.ToMetadataReference())));
    }

    [Theory]
    [InlineData("/_/src/Library/Rules.cs")]
    [InlineData("./Rules.cs")]
    [InlineData(@"C:\build\Library\Rules.cs")]
    public async Task File_UnderAMappedPath_IsFound(string recorded)
    {
        Build(recorded);

        AssertSays("DIKE0001", await CheckAsync(Late));
    }

    [Fact]
    public async Task File_ThatWasEditedAfterItsBuild_IsNotTrusted()
    {
        Build(SourceFile);
        await File.WriteAllTextAsync(SourceFile, Source.Replace("Environment.TickCount", "1", StringComparison.Ordinal), Token);

        AssertSays("DIKE0007 A → Rules.Late; this build cannot read the sources of Library", await CheckAsync(Late));
    }

    [SampledTheory]
    [InlineData("[Command] public Order A(Order sent, Money paid) => new Order(sent.Lines) with { Note = name + new Money(paid.Cents).Cents };", "")]
    [InlineData("[Command] public int A() => Rules.Twice(1);", "DIKE0007 A → Rules.Twice; Library was built without debug symbols")]
    [InlineData("[Command] public Guid A() => new Ticket(name).Id;", "DIKE0007 A → new Ticket(); Library was built without debug symbols")]
    [InlineData("[Command] public void A(Booking booking) { }", "DIKE0150 new Booking(); Library was built without debug symbols")]
    public async Task Project_WithoutSymbols_OffersOnlyPlainRecords(string members, string expected)
    {
        Build(SourceFile);
        File.Delete(Path.ChangeExtension(Assembly, "pdb"));

        ImmutableArray<Diagnostic> said = await CheckAsync(members);

        AssertSays(expected, said);
        Assert.All(said, one => Assert.Equal(DiagnosticSeverity.Error, one.Severity));
    }

    /// <param name="recorded">The path that the compiler writes into the symbols.</param>
    private CSharpCompilation Build(string recorded)
    {
        File.WriteAllText(SourceFile, Source, Encoding.UTF8);
        using FileStream written = File.OpenRead(SourceFile);
        SourceText text = SourceText.From(written, checksumAlgorithm: SourceHashAlgorithm.Sha256);
        CSharpCompilation library = AnalyzerRun.Compile().WithAssemblyName("Library")
            .WithReferences([.. References.Framework, References.NodaTime])
            .AddSyntaxTrees(CSharpSyntaxTree.ParseText(text, AnalyzerRun.Parse.WithPreprocessorSymbols("LATE"), recorded, Token));
        using FileStream image = File.Create(Assembly);
        using FileStream symbols = File.Create(Path.ChangeExtension(Assembly, "pdb"));
        var options = new EmitOptions(debugInformationFormat: DebugInformationFormat.PortablePdb);
        EmitResult result = library.Emit(image, symbols, options: options, cancellationToken: Token);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        return library;
    }

    private Task<ImmutableArray<Diagnostic>> CheckAsync(string members) => AnalyzerRun.DiagnosticsAsync(
        AnalyzerRun.Compile(Shop.Source(members)).AddReferences(MetadataReference.CreateFromFile(Assembly)),
        new AnalyzerOptions([new TextFile("App" + ProjectSources.UnlistedSuffix, $"{Assembly}|{Path.ChangeExtension(SourceFile, "csproj")}\n")]));
}
