using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.Testing;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Tests.Verification;

/// <summary>A machine with state of the usual kinds, to which a case adds its members. <c>[|…|]</c> marks where its rule must report; nothing else may be said, by any rule.</summary>
internal static class Shop
{
    private const string State = """
        private int count;
        private string name = "";
        private Point corner;
        private Order current = new();
        private int[] slots = new int[4];
        private readonly List<int> numbers = [];
        private readonly HashSet<string> tags = [];
        private readonly List<Order> open = [];
        private readonly Queue<Order> waiting = [];
        private readonly Dictionary<string, Order> orders = [];
        private readonly Dictionary<string, int> stock = [];
        public struct Point { public int X; public void Move() => X++; }
        public sealed record Item(string Name, decimal Price);
        public sealed class Order
        {
            public string Id { get; init; } = "";
            public int Amount { get; set; }
            public List<string> Notes { get; set; } = [];
            public void Grow() => Amount++;
            public Order Copy() => new() { Id = Id, Amount = Amount, Notes = [.. Notes] };
        }

        """;

    public static string Source(string members) => Verify.InMachine(State + members);

    /// <summary>Lets a static initializer reach the method <c>A</c>, which is no command then.</summary>
    public static string InStaticInitializer(string members) => Regex.Replace(members, @"\[Command\] (public [^=;{]*? A\()", "$1")
        + " static class Boot { public static readonly Delegate Run = new Auction().A; } [Command] public bool Use() => Boot.Run is null;";

    /// <summary>Code that needs a culture is right in a command, and an error in a static initializer.</summary>
    public static async Task NeedsCultureAsync(string id, string members)
    {
        Assert.DoesNotContain(await AnalyzerRun.DiagnosticsAsync(Source(members)), one => one.Id == id);
        ImmutableArray<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(Source(InStaticInitializer(members)));
        Assert.True(said.Any(one => one.Id == id && one.Severity == DiagnosticSeverity.Error), Describe(members, said));
    }

    /// <param name="id">The rule.</param>
    /// <param name="members">With at least one mark.</param>
    /// <param name="severity">Where it is not the rule's own.</param>
    public static async Task FlagsAsync(string id, string members, DiagnosticSeverity? severity = null)
    {
        TestFileMarkupParser.GetSpans(Source(members), out string source, out ImmutableArray<TextSpan> marks);
        Assert.NotEmpty(marks);
        ImmutableArray<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(source);
        Assert.True(
            marks.Order().Select(mark => (mark, id)).SequenceEqual(said.Select(one => (one.Location.SourceSpan, one.Id)).Order()) && said.All(one => one.Severity == (severity ?? one.DefaultSeverity)),
            Describe(members, said));
    }

    public static async Task IsQuietAsync(string members)
    {
        ImmutableArray<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(Source(members));
        Assert.True(said.IsEmpty, Describe(members, said));
    }

    /// <summary>All faults are fixed at once; what comes of it compiles, with the generator, and is quiet. White space does not count.</summary>
    /// <param name="members">Without marks.</param>
    /// <param name="expected">Null if no fix is to be offered.</param>
    public static async Task FixesAsync<TFix>(string members, string? expected)
        where TFix : CodeFixProvider, new()
    {
        using var project = new UserProject($"[StateMachine] public sealed partial class Auction {{\n{State}{members}\n}}");
        string? result = await project.FixAllAsync(new TFix()) ? string.Join(' ', (await project.SourceAsync()).Split(State)[1][..^1].Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)) : null;
        Assert.True(result == expected, $"{members}\nbecame {result}");
        ImmutableArray<Diagnostic> left = expected is null ? [] : (await project.DiagnosticsAsync()).RemoveAll(said => said.Id == "DIKE0020");
        Assert.True(left.IsEmpty, Describe(members, left));
    }

    private static string Describe(string members, ImmutableArray<Diagnostic> said) =>
        members + string.Concat(said.Select(one => $"\n{one.Severity} {one.Id} at '{one.Location.SourceTree!.GetText().ToString(one.Location.SourceSpan)}': {one.GetMessage(null)}"));
}
