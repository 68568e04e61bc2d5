using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0004Tests
{
    [Fact]
    public Task Handler_WritesConsole_IsFlagged() => Verify.MachineAsync("""
        [Command] public void Bid() => {|DIKE0004:Console.WriteLine("bid")|};
        [Command] public void Ask() => {|DIKE0004:Console.Out|}.WriteLine("ask");
        """);

    [Fact]
    public Task Handler_UsesFiles_IsFlagged() => Verify.MachineAsync("""
        private string text = "";
        [Command] public void Load(string path) => text = {|DIKE0004:File.ReadAllText(path)|};
        [Command] public void Read(string path) => text = {|DIKE0004:new StreamReader(path)|}.ReadToEnd();
        [Command] public void Peek(string path) { using var file = {|DIKE0004:new FileStream(path, FileMode.Open)|}; {|DIKE0004:file.CopyTo(new MemoryStream())|}; }
        """);

    [Fact]
    public Task Handler_UsesNetworkAndProcess_IsFlagged() => Verify.MachineAsync("""
        private string text = "";
        [Command] public void Load(string url) => text = {|DIKE0004:new System.Net.Http.HttpClient().GetStringAsync(url)|}.ToString();
        [Command] public void Resolve(string host) => text = {|DIKE0004:System.Net.Dns.GetHostName()|};
        [Command] public void Run(string name) => {|DIKE0004:Process.Start(name)|};
        """);

    [Fact]
    public Task Handler_ReadsBytesItHas_IsQuiet() => Verify.MachineAsync("""
        private string text = "";
        [Command]
        public void Load(byte[] bytes)
        {
            using var reader = new StreamReader(new MemoryStream(bytes));
            text = reader.ReadToEnd() + Path.GetExtension("a.txt") + new StringReader("b").ReadLine();
        }
        """);

    [Fact]
    public Task Handler_UsesDatabase_IsFlagged() => Verify.SourceAsync("""
        public abstract class OwnConnection : System.Data.Common.DbConnection { }

        [StateMachine]
        public sealed partial class Orders
        {
            [Command] public void Save() => Store(null!);
            private static void Store(System.Data.Common.DbConnection connection) => connection.Open();
        }
        """.Replace("Store(null!)", "{|DIKE0004:Store(null!)|}", StringComparison.Ordinal));

    [SampledTheory(IsSlow = true)]
    [InlineData("""[Command] public void A() { File.Delete("a"); File.Delete("b"); }""", """[Command] public Reply A() { return Reply.Done.Then(reply => File.Delete("a")).Then(reply => File.Delete("b")); }""")]
    [InlineData(
        """[Command] public Reply<int> A() { File.Delete("a"); return Reply.With(1).Then(r => File.Delete("b")).Then(r => File.Delete("c")); }""",
        """[Command] public Reply<int> A() { return Reply.With(1).Then(reply => File.Delete("a")).Then(r => File.Delete("b")).Then(r => File.Delete("c")); }""")]
    [InlineData("""[Command] public Reply A() { Reply done = Reply.Done.Then(r => File.Delete("b")); File.Delete("a"); return done; }""", null)]
    [InlineData("""[Command] public Reply A() { File.Delete("a"); return count > 0 ? Reply.Done : Reply.Done.Then(r => File.Delete("b")); }""", null)]
    [InlineData("""[Command] public Reply A() { File.Delete("a"); return B(); } private static Reply B() => Reply.Done.Then(r => File.Delete("b"));""", null)]
    [InlineData("""[Command] public Reply A() { File.Delete("a"); return (C()); } static Reply C() => B(); static Reply B() => Reply.Done.Then(r => File.Delete("b"));""", null)]
    [InlineData("""[Command] public Reply A() { File.Delete("a"); if (count > 0) File.Delete("b"); return Reply.Done; }""",
        """[Command] public Reply A() { Action<ReplyContext> outputs = static _ => { }; if (count > 0) outputs += reply => File.Delete("b"); return Reply.Done.Then(reply => File.Delete("a")).Then(outputs); }""")]
    [InlineData("""[Command] public void A() { File.Delete("a"); Drop(name); } static void Drop(string path) => File.Delete(path);""",
        """[Command] public Reply A() { var nameNow = name; return Reply.Done.Then(reply => File.Delete("a")).Then(reply => Drop(nameNow)); } static void Drop(string path) => File.Delete(path);""")]
    [InlineData("""[Command] public void A() { File.Delete("a"); Drop(); } void Drop() => File.Delete(name);""", null)]
    [InlineData("""[Command] public void A() => Drop(current); static void Drop(Order order) { order.Grow(); File.Delete("a"); }""", null)]
    [InlineData("""[Command] public void A(CommandContext c) => Drop(c); static void Drop(CommandContext c) { c.Forget(); File.Delete("a"); }""", null)]
    [InlineData("""[Command] public void A(CommandContext c) => Do(c); static void Do(CommandContext c) { c.Erase(); File.Delete("a"); }""", null)]
    [InlineData("""[Command] public void A() { foreach (int n in numbers) { name = File.ReadAllText("a"); File.Delete("a"); } }""", null)]
    [InlineData("""[Command] public int A() { File.WriteAllText("a", "x"); return File.ReadAllText("a").Length; }""", null)]
    [InlineData("""[Command] public Reply A() { File.Delete("a"); Console.Out.WriteLine("b"); return (Reply.Done.Then(r => File.Delete("c"))); }""",
        """[Command] public Reply A() { return (Reply.Done.Then(reply => File.Delete("a")).Then(reply => Console.Out.WriteLine("b")).Then(r => File.Delete("c"))); }""")]
    public Task Fix_KeepsTheOrderOfWhatIsPutOut(string members, string? expected) => Shop.FixesAsync<ThenFixProvider>(members, expected);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Add(all)", false, false)]
    [InlineData("Add(all)", true, false)]
    [InlineData("Drop()", false, true)]
    public async Task Fix_MovesAHelperOfAnotherAssembly_OnlyIfItsCodeShowsNothingElse(string call, bool isPackage, bool isOffered)
    {
        CSharpCompilation library = Library("""public static class Audit { public static void Add(List<int> all) { all.Add(1); Drop(); } public static void Drop() => File.Delete("a"); }""");
        using var project = new UserProject($"[StateMachine] public partial class M {{ private readonly List<int> all = []; [Command] public void A() => Audit.{call}; }}");
        project.Reference(isPackage ? Compiled(WithFacts(library, FactsGenerator.Always)) : library.ToMetadataReference());

        Assert.Equal(isOffered, await project.FixFirstAsync(new ThenFixProvider()));
    }

    [Fact]
    public async Task Fix_OfTheFirstOfTwoAlone_TakesTheSecondAlong()
    {
        using var project = new UserProject("""[StateMachine] public partial class M { [Command] public Reply A() { File.Delete("a"); File.Delete("b"); return Reply.Done; } }""");

        Assert.True(await project.FixFirstAsync(new ThenFixProvider()));

        Assert.Contains("""{ return Reply.Done.Then(reply => File.Delete("a")).Then(reply => File.Delete("b")); }""", await project.SourceAsync(), StringComparison.Ordinal);
    }
}
