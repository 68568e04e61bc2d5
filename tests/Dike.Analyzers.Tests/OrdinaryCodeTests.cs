using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests;

/// <summary>What a new user writes either compiles without a warning, or is refused with what to type.</summary>
public sealed class OrdinaryCodeTests
{
    private const string Types = """
        public sealed class Item { public int N; }
        public abstract record Payment { public virtual long Fee() => 0; }
        public sealed record Cash(decimal Amount) : Payment { public override long Fee() => 1; }
        public sealed record Late : Payment { public override long Fee() => DateTime.UtcNow.Ticks; }
        public sealed class Author { public ICollection<string> Titles { get; set; } = new List<string>(); }
        public sealed class Tagged { public ICollection<string> Tags { get; set; } = new HashSet<string>(); }
        public sealed class Quota(int limit) { public bool Allows(int n) => n <= limit; }
        public sealed class Shelf
        {
            private readonly List<string> books = [];
            [Transient] private readonly List<object> pending = [];
            public IReadOnlyCollection<string> Books => books;
            public void Add(string book) { books.Add(book); pending.Add(book); }
        }
        public abstract class Phase { public static readonly Phase First = new Open(); }
        public sealed class Open : Phase;
        public interface ILogger;
        public interface IMailer;

        """;

    [SampledTheory]
    [InlineData("readonly List<Payment> x = []; [Command] public void A(Payment p) => x.Add(p);")]
    [InlineData("readonly bool[,] x = new bool[2, 2]; [Command] public void A(params int[] at) => x[at[0], at[1]] = true;")]
    [InlineData("System.Text.Json.JsonElement? x; [Command] public void A(System.Text.Json.JsonElement value) => x = value;")]
    [InlineData("Author x = new(); Shelf y = new(); Quota z = new(1); [Command] public void A(string s) { x.Titles.Add(s); y.Add(s); }")]
    [InlineData("readonly PriorityQueue<string, (int, long)> x = new(); [Command] public string A() => x.Dequeue();")]
    [InlineData("readonly StateDictionary<string, Item> x = []; [Command(Proven = true)] public string[] A() => [x.First().Key, .. x.Keys];")]
    [InlineData("readonly StateSet<string> x = []; readonly StateQueue<string> y = []; [Command] public void A() => y.Enqueue(x.First());")]
    [InlineData("[Query] public Reply<long> A(QueryContext c) => c.Key.Length > 1 ? Reply.Reject(\"no\") : c.Time.UtcTicks;")]
    [InlineData("readonly List<string> x = []; [Query] public List<string> A() => x.OrderBy(name => name).ToList();")]
    public async Task CorrectCode_HasNoWarning(string members) => Assert.Empty(await WarningsAsync(members));

    [SampledTheory]
    [InlineData("ILogger? x;", "DIKE0012", "context.Logger")]
    [InlineData("Microsoft.Extensions.Configuration.IConfiguration? x;", "DIKE0012", "context.GetSetting")]
    [InlineData("IMailer? x;", "DIKE0012", "reply.Services.GetRequiredService<IMailer>()")]
    [InlineData("[Command] public void A(IDikeClient dike) { }", "DIKE0012", "restore it as; to call another machine, send a message")]
    [InlineData("public M(IDikeClient dike) { }", "DIKE0014", "context.Send")]
    [InlineData("public event Action? Changed;", "DIKE0012", "context.Publish")]
    [InlineData("Dictionary<string, System.Reflection.PropertyInfo[]> x = [];", "DIKE0012", "not data; if it is a cache, mark it [Transient]")]
    [InlineData("public M(IMailer mailer) { }", "DIKE0014", "reply.Services")]
    [InlineData("[Query] public DateTime A() => DateTime.UtcNow;", "DIKE0001", "QueryContext context")]
    [InlineData("[Query] public int A(CommandContext c) => 1;", "DIKE0013", "take a QueryContext")]
    [InlineData("[Command] public void A(QueryContext c) { }", "DIKE0013", "take a CommandContext")]
    [InlineData("[Query] public int A() => 1; [Query] public int A(int n) => n;", "DIKE0013", "[Query(\"A2\")]")]
    [InlineData("[Query] public int A(string s) => s.CompareTo(s); [Command] public int B(string s) => A(s);", "DIKE0032", "'B'")]
    [InlineData("Tagged? x;", "DIKE0012", "declare it as HashSet<string>")]
    [InlineData("int[][,]? x;", "DIKE0012", "use a List")]
    [InlineData("Phase? x;", "DIKE0012", "store an enum")]
    [InlineData("PriorityQueue<int, Item>? x;", "DIKE0012", "priority can change")]
    [InlineData("[Command] public long A(Payment? p) => (p ?? new Cash(1)).Fee();", "DIKE0001", "Late")]
    [InlineData("IReadOnlyCollection<int> x = []; readonly HashSet<int> y = []; [Command] public void A() => x = y;", "DIKE0005", "order")]
    [InlineData("IEnumerable<int> x = []; readonly Dictionary<int, int> y = []; [Command] public void A() => x = y.Keys;", "DIKE0005", "order")]
    [InlineData("StateList<int> x = [];", "DIKE0012", "make it readonly")]
    [InlineData("readonly StateList<StateSet<int>> x = [];", "DIKE0012", "use a HashSet here")]
    [InlineData("[Transient] readonly StateList<int> x = [];", "DIKE0012", "use a List here")]
    [InlineData("[Command] public void A(StateQueue<int> x) { }", "DIKE0012", "use a Queue here")]
    [InlineData("readonly StateSet<Item> x = [];", "DIKE0012", "keys must be immutable")]
    [InlineData("readonly StateList<Item> x = []; [Transient] Dictionary<int, Item> index = [];", "DIKE0012", "keep keys there")]
    [InlineData("readonly StateList<Shelf> x = []; partial void OnRestored() { }", "DIKE0012", "compute that in a getter")]
    [InlineData("readonly StateList<string> x = []; [Command] public void A() => x.Sort();", "DIKE0032", "StringComparer.Ordinal")]
    [InlineData("readonly StateQueue<int> x = []; [Query] public int A() => x.Dequeue();", "DIKE0052", "make it a command")]
    [InlineData("readonly StateDictionary<int, Item> x = []; [Query] public int A() => x.Values.First().N++;", "DIKE0052", "make it a command")]
    [InlineData("readonly StateList<Item> x = []; [Command] public Reply A() => Reply.Done.Then(_ => x[0].N++);", "DIKE0050", "in the handler")]
    public async Task Refusal_SaysWhatToType(string members, string id, string words)
    {
        Diagnostic said = Assert.Single(await WarningsAsync(members));

        Assert.Contains(words, said.GetMessage(null), StringComparison.Ordinal);
        Assert.Equal(id, said.Id);
    }

    [Fact]
    public async Task ClientInAHandler_PointsToMessages_AndNotIntoTheCodec()
    {
        using var project = new UserProject("""
            [StateMachine] public partial class Show { [Command] public int Book(int seats) => seats; }
            [StateMachine] public partial class M { [Command] public void A(IDikeClient dike) => _ = dike.Show("k").BookAsync(1); }
            """);

        Diagnostic[] said = [.. (await project.DiagnosticsAsync()).Where(one => one.Severity >= DiagnosticSeverity.Warning)];

        Assert.All(said, one => Assert.Contains("context.Send", one.GetMessage(null), StringComparison.Ordinal));
        Assert.Equal(["DIKE0004", "DIKE0012"], said.Where(one => one.Severity == DiagnosticSeverity.Error).Select(one => one.Id).Order());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("abstract")]
    [InlineData("")]
    public async Task Subclass_MayBeAdded_ButNotRemoved(string modifier)
    {
        using UserProject project = await UserProject.ShippedAsync($$"""
            public {{modifier}} record Pet; public record Dog : Pet;
            [StateMachine] public sealed partial class M { Pet? pet; [Command] public void Drop() => pet = null; }
            """);

        await project.EditAsync("public record Dog", "public record Cat : Pet; public record Dog");
        await project.AssertSaysAsync("DIKE0022", "Cat");
        await project.EditAsync("public record Dog : Pet;", "");
        Assert.Contains(await project.DiagnosticsAsync(), said => said.Id == "DIKE0021");
    }

    private static async Task<IEnumerable<Diagnostic>> WarningsAsync(string members)
    {
        using var project = new UserProject($"{Types}[StateMachine] public sealed partial class M {{ {members} }}");
        return (await project.DiagnosticsAsync()).Where(said => said.Severity >= DiagnosticSeverity.Warning);
    }
}
