extern alias Analysis;

using System.Runtime.Loader;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Microsoft.CodeAnalysis;
using VersionGuards = Analysis::Dike.Compatibility.VersionGuards;

namespace Dike.Generators.Tests.Identity;

/// <summary>Which parts a build with a raised version must still have handed over. Text in «old¦new» differs between the builds.</summary>
public sealed class VersionGuardTests : IDisposable
{
    private const string Orders = """
        Order _order = new(1);
        [Command] public int Read() => _order.Id;
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dike-guards-");

    public void Dispose() => _folder.Delete(recursive: true);

    [SampledTheory]
    [InlineData("[Command] public void Pay() => _n += «1¦2»;", "command Pay")]
    [InlineData("[Command] public void Pay(CommandContext c) => _n += «1¦c.Partition»;", "command Pay")]
    [InlineData("[Command] public void Pay(«¦CommandContext c») => _n += «1¦c.Version >= 2 ? 2 : 1»;", "")]
    [InlineData("[Command] public void Pay(CommandContext c) => _n += «1¦Fee(c)»; «¦static int Fee(CommandContext c) => c.Version;»", "")]
    [InlineData("«¦int _m;» [Command] public void Pay(CommandContext c) { «¦if (c.Version > 1) _m = F();» } «¦static int F() => 2;»", "")]
    [InlineData("[Command] public void Pay(CommandContext c) { var t = (A: 1, B: 2); «¦if (c.Version > 1) t.A = new { X = 1 }.X;» }", "")]
    [InlineData("[Command] public void Pay(CommandContext c) => c.After(this, TimeSpan.Zero).Set(«1¦c.Version»);", "")]
    [InlineData("[Command] public void Pay(CommandContext c) => _n += «1¦c.Version»; [Command] public void Tip() => _n += «1¦2»;", "command Tip")]
    [InlineData("[Command] public void Pay(CommandContext c) => _n += «1¦c.Version»; int _m = «1¦2»;", "state _m")]
    [InlineData("[Command] public void Pay(CommandContext c) => _n += «1¦c.Version»; public M() => _n = «1¦2»;", "machine")]
    [InlineData("[Command] public void Pay(CommandContext c) => _n += «1¦c.Version»; partial void OnRestored() => _n += «0¦1»;", "machine")]
    public void A_changed_part_must_read_the_version(string members, string unguarded) => Assert.Equal(unguarded, Unguarded(members));

    [SampledTheory(IsSlow = true)]
    [InlineData("c.Version >= 2", "command Pay")]
    [InlineData("c.Version > 1", "command Pay")]
    [InlineData("2 > c.Version", "command Pay")]
    [InlineData("c.Version == 1", "command Pay")]
    [InlineData("c.Version is < 2", "command Pay")]
    [InlineData("c is { Version: >= 2 }", "command Pay")]
    [InlineData("c.Version switch { 1 => false, _ => true }", "command Pay")]
    [InlineData("c.Version >= «2¦3»", "")]
    [InlineData("c.Version > «1¦2»", "")]
    [InlineData("«1¦2» < c.Version", "")]
    [InlineData("c.Version switch { «1¦1 or 2» => false, _ => true }", "")]
    [InlineData("Math.Abs(c.Version) > 1", "")]
    public void A_second_raise_needs_a_guard_of_its_own(string test, string unguarded) =>
        Assert.Equal(unguarded, Unguarded($"[Command] public void Pay(CommandContext c) => _n += ({test}) ? «2¦3» : 1;", older: 2));

    [SampledTheory(IsSlow = true)]
    [InlineData("record Order(int Id«¦, int Tip = 0»);", "«¦if (c.Version >= 2) _order = _order with { Tip = 1 };»", "")]
    [InlineData("record Order(int Id«¦, int Tip = 0»);", "_order = new Order(2«¦, c.Version >= 2 ? 1 : 0»);", "")]
    [InlineData("record Order(int Id)«;¦ { public int Tip { get; set; } }»", "«¦if (c.Version >= 2) _order.Tip++;»", "")]
    [InlineData("class Order(int id) { public int Id = id; «¦public int Tip;» }", "«¦if (c.Version >= 2) _order.Tip = _order.Id = 2;»", "")]
    [InlineData("class Order(int id) { public int Id = id; «¦public List<int> Tips = [];» }", "«¦if (c.Version >= 2) _order.Tips.Add(1);»", "")]
    [InlineData("class Order(int id) { public int Id = id; «¦public void Add() => Id++;» }", "«¦if (c.Version >= 2) _order.Add();»", "")]
    [InlineData("class Order(int id) { public int Id = id; public void Add(CommandContext c) => Id += «1¦c.Version»; }", "_order.Add(c);", "")]
    [InlineData("record Order(int Id«¦, int Tip = 0»);", "«¦_order = _order with { Tip = 1 };»", "command Pay, command Read, state _order")]
    [InlineData(
        "class Order(int id) { public int Id = id«¦ + 1»; «¦public int Tip;» }",
        "«¦if (c.Version >= 2) _order.Tip = 1;»",
        "command Read, state _order")]
    public void A_member_that_is_added_for_a_guard_changes_no_other_part(string type, string body, string unguarded) =>
        Assert.Equal(unguarded, Unguarded($"{Orders} [Command] public void Pay(CommandContext c) {{ {body} }}", $"public {type}"));

    [Fact]
    public void An_added_member_does_not_hide_another_edit() => Assert.Equal("command Copy", Unguarded(
        Orders + """
            [Command] public void Pay(CommandContext c) { «¦if (c.Version >= 2) _order = _order with { Tip = 1 };» }
            [Command] public void Copy() => _n = _order.Id«¦ + _order.Tip»;
            """,
        "public record Order(int Id«¦, int Tip = 0»);"));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("«1¦c.Version»", "")]
    [InlineData("«1¦2»", "command Pay")]
    public void A_library_counts_if_it_reads_the_version(string fee, string unguarded) => Assert.Equal(unguarded, Unguarded(
        "[Command] public void Pay(CommandContext c) => _n += Fees.Of(c);",
        library: $"public static class Fees {{ public static int Of(CommandContext c) => {fee}; }}"));

    [Fact]
    public void A_guard_excuses_nothing_without_a_higher_version() => Assert.Equal(
        "command Pay", Unguarded("[Command] public void Pay(CommandContext c) => _n += «1¦c.Version»;", older: 2, raise: 0));

    private static string Side(string text, int side) =>
        string.Concat(text.Split('«', '»').Select((part, index) => index % 2 == 0 ? part : part.Split('¦')[side]));

    private static Dictionary<string, string> HashesOf(MachineType type) =>
        type.Code.Split('\n', StringSplitOptions.RemoveEmptyEntries).ToDictionary(line => line[..^17], line => line[^16..]);

    private string Unguarded(string members, string types = "", string library = "", int older = 1, int raise = 1)
    {
        string source = $$"""
            #pragma warning disable CS0169, CS0414, CS0649
            {{types}}
            [StateMachine(Version = «{{older}}¦{{older + raise}}»)]
            public sealed partial class M { int _n; [Command] public void Set(int n) => _n = n; {{members}} }
            """;
        (MachineType was, MachineType now) = (Build(source, library, side: 0), Build(source, library, side: 1));
        Assert.NotEqual(was.Code, now.Code);
        return string.Join(", ", VersionGuards.Unguarded(HashesOf(was), HashesOf(now), older, older + raise, now.Guards));
    }

    private MachineType Build(string source, string library, int side)
    {
        var context = new AssemblyLoadContext("Guards");
        var project = Consumer.Compile(Side(source, side));
        if (library.Length > 0)
        {
            string path = Path.Combine(_folder.CreateSubdirectory($"{side}").FullName, "Fees.dll");
            File.WriteAllBytes(path, BuiltCode.Emit(Consumer.Compile(Side(library, side)).WithAssemblyName("Fees")));
            context.LoadFromStream(new MemoryStream(File.ReadAllBytes(path)));
            project = project.AddReferences(MetadataReference.CreateFromFile(path));
        }

        Type machine = context.LoadFromStream(new MemoryStream(BuiltCode.Emit(BuiltCode.Generate(project)))).GetType("M")!;
        return (MachineType)Activator.CreateInstance(typeof(MachineType<>).MakeGenericType(machine))!;
    }
}
