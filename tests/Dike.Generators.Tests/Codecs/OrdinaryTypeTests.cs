using System.Reflection;
using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Dike.Wire;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests.Codecs;

public sealed class OrdinaryTypeTests
{
    private const string Types = """
        using System.Text.Json;
        public abstract record Payment;
        public sealed record Cash(decimal Amount) : Payment;
        public sealed record Split(Payment First, Payment? Second) : Payment;
        public sealed record Free : Payment;
        public interface IShape;
        public sealed class Circle : IShape { public int Radius; }
        public readonly record struct Dot(int X) : IShape;
        public record Animal(string Name);
        public record Dog(string Name, List<Animal> Friends) : Animal(Name);
        public sealed record Puppy(string Name, List<Animal> Friends, int Age) : Dog(Name, Friends);
        public sealed record Robot(Action Run) : Animal("");
        public abstract record Result<T> { public sealed record None : Result<T>; }
        public sealed record Ok<T>(T Value) : Result<T>;
        public sealed class Quota(int limit, List<int> used) { public int Take() { used.Add(--limit); return used.Sum(); } }
        public struct Meter<T>(T value) { public T Read() => value; }
        public abstract class Entity { [Transient] protected readonly List<object> pending = []; }
        public sealed class Shelf(List<int> books) : Entity { public int Add() { books.Add(1); pending.Add(1); return books.Count; } }
        public sealed class Desk { public PriorityQueue<int, int> Jobs { get; } = new(Comparer<int>.Create((a, b) => b - a)); }

        """;

    // A member, what a command does to it, and what a later command then reads; or "!" and the words with which the first fails.
    private static readonly (string Member, string Change, string Read, string Expected)[] Cases =
    [
        ("Payment? x", "x = new Split(new Cash(2), new Free())", "x", "Split { First = Cash { Amount = 2 }, Second = Free { } }"),
        ("List<IShape> x = []", "x = [new Circle { Radius = 2 }, new Dot(3)]", "((Circle)x[0]).Radius + ((Dot)x[1]).X", "5"),
        ("List<IShape> x = []", "x.Add(new Circle()); x.Add(x[0])", "0", "!two places"),
        ("Animal? x", "x = new Dog(\"a\", [new(\"b\"), new Puppy(\"c\", [], 4)])", "((Puppy)((Dog)x!).Friends[1]).Age", "4"),
        ("readonly StateList<Animal> x = []", "x.Add(new Dog(\"a\", [])); x.Add(x[0])", "0", "!two places"),
        ("Animal? x", "var dog = new Dog(\"a\", []); dog.Friends.Add(x = dog)", "x", "!parent's id"),
        ("Animal? x", "x = new Robot(() => { })", "x", "!serializable, non-generic subclass"),
        ("[Command(Proven = true)] public void P() { } Animal? x", "x = new Dog(\"a\", [])", "x", "!no Proven marks"),
        ("Result<int>[] x = []", "x = [new Ok<int>(1), new Result<int>.None()]", "(x[0], x[1])", "(Ok { Value = 1 }, None { })"),
        ("readonly bool[,] x = new bool[2, 3]", "x[1, 2] = true", "(x[1, 2], x[0, 2], x.GetLength(1))", "(True, False, 3)"),
        ("List<string[,,]?> x = []", "x = [null, new string[0, 2, 5], new string[1, 1, 1]]", "(x[0], x[1]!.GetLength(2))", "(, 5)"),
        ("Circle[,] x = new Circle[1, 2]", "x[0, 0] = x[0, 1] = new()", "0", "!two places"),
        ("readonly LinkedList<int> x = new([1])", "x.AddFirst(2)", "string.Concat(x)", "21"),
        ("PriorityQueue<Circle, int> x = new()", "for (int n = 9; n > 0; n--) x.Enqueue(new() { Radius = n }, n / 4)", "x.Dequeue().Radius", "3"),
        ("Desk x = new()", "x.Jobs.Enqueue(1, 1); x.Jobs.Enqueue(2, 2)", "x.Jobs.Dequeue()", "2"),
        ("JsonElement[] x = []", "x = [default, JsonElement.Parse(\"[1, 2.50]\")]", "(x[0].ValueKind, x[1])", "(Undefined, [1, 2.50])"),
        ("JsonElement x", "using var json = JsonDocument.Parse(\"1\"); x = json.RootElement", "x", "!Clone()"),
        ("Quota x = new(5, [])", "x.Take()", "x.Take()", "7"),
        ("Meter<int> x", "x = new(3)", "x.Read()", "3"),
        ("Shelf x = new([])", "x.Add()", "x.Add()", "2"),
        ("ICollection<int> x = []", "x.Add(1); x.Add(2)", "x.Remove(1) + string.Concat(x)", "True2"),
        ("ICollection<int> x = []", "x = new HashSet<int>()", "x", "!Store a List"),
        ("IReadOnlyCollection<int> x = []", "x = [.. x, 1]", "x.Count", "1"),
        ("IEnumerable<int> x = []", "x = x.Append(4)", "x is int[] and [4]", "True"),
        ("ISet<int> x = new HashSet<int>()", "x.Add(2); x.Add(1)", "string.Concat(x)", "12"),
        ("IDictionary<int, Circle> x = new Dictionary<int, Circle>()", "x[2] = new(); x[1] = new()", "x.Keys.First()", "1"),
        ("IReadOnlySet<string>? x", "x = new HashSet<string>(StringComparer.OrdinalIgnoreCase)", "x", "!default comparer"),
        ("IReadOnlyDictionary<int, int>? x", "x = ImmutableDictionary<int, int>.Empty.Add(1, 2)", "x![1]", "2"),
        ("IImmutableList<int> x = []", "x = x.Add(1)", "x[0]", "1"),
        ("static readonly StateSet<int> All = []; readonly StateSet<int> x = All", "x.Add(1)", "0", "!null or shared"),
        ("sealed class Own { public int N; } readonly StateList<Own> x = [new()]", "x[0].N++", "x[0].N", "1"),
    ];

    private static readonly Lazy<Assembly> Machines = new(() => Consumer.Of(Types + string.Concat(Cases.Select((one, index) => $$"""
        [StateMachine] public sealed partial class M{{index}}
        {
            {{one.Member}};
            [Command] public void Change(bool fails) { {{one.Change}}; if (fails) throw new FormatException(); }
            [Command] public string Read() => "" + ({{one.Read}});
        }
        """))).Load());

    public static TheoryData<int> Indices => [.. Enumerable.Range(0, Cases.Length)];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Indices))]
    public void Member_IsTheSameLiveRestoredAndRolledBack(int index)
    {
        var probe = MachineProbe.Of(Machines.Value, $"M{index}");
        LoneReplica[] replicas = [new(probe), new(probe), new(probe)];
        StoredResult changed = Array.ConvertAll(replicas, replica => replica.Apply("Change", [0]))[0];
        if (Cases[index].Expected is ['!', .. string words])
        {
            Assert.Contains(words, changed.LocalMessage, StringComparison.Ordinal);
            return;
        }

        Assert.Null(changed.LocalMessage);
        replicas[1].Restore();
        Assert.Equal(CallStatus.Failed, replicas[2].Apply("Change", [1]).Status);
        Assert.All(replicas, one => Assert.Equal(Cases[index].Expected, System.Text.Encoding.UTF8.GetString(one.Apply("Read", []).Value.Span[4..])));
        Assert.Single(replicas.Select(replica => replica.State()).Distinct());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("abstract")]
    [InlineData("")]
    public void AddedSubclass_KeepsOldBytes_AndIsHeldBackFromOldBuilds(string modifier)
    {
        string source = $$"""
            public {{modifier}} record Pet;
            public sealed record Dog(byte Age) : Pet;
            [StateMachine] public sealed partial class M { private Pet? pet; [Command] public Pet Put(Pet value) => pet = value; }
            """;
        var old = MachineProbe.Of(Consumer.Of(source).Load(), "M");
        var added = MachineProbe.Of(Consumer.Of(source, "public sealed record Cat : Pet;").Load(), "M");
        string contract = old.Contract.Text.Replace("Dog", "Hound", StringComparison.Ordinal);
        var renamed = MachineProbe.Of(Consumer.Recorded(contract, source.Replace("Dog", "Hound", StringComparison.Ordinal)).Load(), "M");
        (byte[] dog, byte[] cat) = ([250, 63, 145, 1, 7], [250, 237, 98, 0]);

        Assert.All([old, added, renamed], build => Assert.Equal(dog, new LoneReplica(build).Apply("Put", dog).Value.ToArray()));
        Assert.Equal(Fit.Yes, added.Contract.Check(WireNames.TagOf("Put"), cat));
        Assert.Equal(modifier.Length == 0 ? Fit.Yes : Fit.No, added.Contract.Check(WireNames.TagOf("Put"), [0]));
        var peer = new BuildContracts("old", old.Contract.Text);
        Assert.Null(peer.Refuse(added.Contract, added.Contract.Methods[0], dog));
        Assert.NotNull(peer.Refuse(added.Contract, added.Contract.Methods[0], cat));
    }

    [Fact]
    public void Implementations_InTheProjectOfTheirBase_AreFound()
    {
        Assembly assembly = Consumer.LoadWithProjectAsEdited(
            "[StateMachine] public sealed partial class M { [Command] public bool Is(IPet pet) => pet is Cat; }",
            "public interface IPet; public sealed record Cat : IPet;");

        Assert.Equal([1], new LoneReplica(MachineProbe.Of(assembly, "M")).Apply("Is", [250, 237, 98, 0]).Value.ToArray());
    }

    [Fact]
    public void Edit_OfATypeInAnImplementation_GeneratesAgain()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        CSharpCompilation project = Consumer.Compile(
            "public interface IPet; [StateMachine] public sealed partial class M { [Command] public void Put(IPet pet) { } }",
            "public interface IOther; public sealed record Cat(Toy Toy) : IOther, IPet;",
            "public sealed record Toy(int Size);");
        SyntaxTree edited = CSharpSyntaxTree.ParseText("public sealed record Toy(int Weight);", Consumer.ParseOptions, cancellationToken: token);

        GeneratorDriver driver = Consumer.Driver().RunGenerators(project, token);
        driver = driver.RunGenerators(project.ReplaceSyntaxTree(project.SyntaxTrees[^1], edited), token);

        Assert.Contains("Weight", driver.GetRunResult().GeneratedTrees.Single().ToString(), StringComparison.Ordinal);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("01000000 07 01000000 01000000", true)]
    [InlineData("01000000 07 02000000 01000000", false)]
    [InlineData("00000000 00000000 FFFFFFFF", false)]
    [InlineData("00000000 00000100 00000100", false)]
    public void Grid_WithWrongDimensions_IsRefused(string hex, bool isValid)
    {
        var probe = MachineProbe.Of(Consumer.Of("[StateMachine] public partial class M { [Command] public void Put(byte[,] x) { } }").Load(), "M");

        StoredResult result = new LoneReplica(probe).Apply("Put", Convert.FromHexString(string.Concat(hex.Split(' '))));

        Assert.Equal(isValid ? CallStatus.Done : CallStatus.ContractMismatch, result.Status);
    }
}
