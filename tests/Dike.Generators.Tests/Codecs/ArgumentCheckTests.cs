using System.Reflection;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests.Codecs;

/// <summary>What a strict client finds in arguments. Each case is a command with one parameter, and a value for it.</summary>
public sealed class ArgumentCheckTests
{
    private const string Types = """
        public sealed record Line(string Name, string? Note = null);
        public sealed record Order(List<Line> Lines);
        public sealed record Box<T>(T Value, T? Spare = default);
        public sealed record Node(string Name, Node? Next);
        public readonly record struct Money(string Currency);
        public abstract record Payment;
        public sealed record Cash(int Amount) : Payment;
        public sealed record Voucher(string Code) : Payment;
        public record Animal(string Name);
        public sealed record Dog(string Name, string Breed) : Animal(Name);
        public sealed class Hidden(string secret) { private readonly string _secret = secret; }
        public sealed class Post { public ICollection<string> Tags { get; set; } = new List<string>(); }
        public sealed class Lenient
        {
            [System.Diagnostics.CodeAnalysis.AllowNull] public string Allowed { get; set; }
            public string Lazy { get => field ?? ""; set; }
        #nullable disable
            public string Oblivious { get; set; }
        #nullable enable
        }
        """;

    private static readonly (string Type, string Value, string? Fault)[] Cases =
    [
        ("Line", "new(null!)", "given.Name is null"),
        ("Line", "new(\"a\")", null),
        ("Line?", "null", null),
        ("Order", "new(null!)", "given.Lines is null"),
        ("Order", "new([null!])", "given.Lines[] is null"),
        ("Order", "new([new(\"a\"), new(null!)])", "given.Lines[].Name is null"),
        ("string?[]", "[null]", null),
        ("string[]", "[null!]", "given[] is null"),
        ("string[,]", "new string[1, 1]", "given[] is null"),
        ("ReadOnlyMemory<string>", "new string[1]", "given[] is null"),
        ("IEnumerable<string>", "new List<string> { null! }", "given[] is null"),
        ("IEnumerable<string>", "Enumerable.Range(0, 1).Select<int, string>(_ => throw new InvalidOperationException())", null),
        ("System.Collections.Immutable.ImmutableArray<string>", "default", null),
        ("Dictionary<int, string>", "new() { [1] = null! }", "given[].Value is null"),
        ("Dictionary<int, string?>", "new() { [1] = null }", null),
        ("PriorityQueue<string, int>", "new([(null!, 1)])", "given[].Element is null"),
        ("(string?, string)", "(null, null!)", "given.Item2 is null"),
        ("KeyValuePair<int, Line>", "new(1, new(null!))", "given.Value.Name is null"),
        ("Box<string?>", "new(null)", null),
        ("Box<string>", "new(null!)", "given.Value is null"),
        ("Box<string>", "new(\"a\")", null),
        ("Node", "new(\"a\", new(\"b\", new(null!, null)))", "given.Next.Next.Name is null"),
        ("Money?", "default(Money)", "given.Currency is null"),
        ("Payment", "new Voucher(null!)", "given.Code is null"),
        ("Payment", "new Cash(1)", null),
        ("Animal", "new Dog(\"a\", null!)", "given.Breed is null"),
        ("Animal", "new Dog(null!, \"a\")", "given.Name is null"),
        ("Hidden", "new(null!)", "given._secret is null"),
        ("Lenient", "new()", null),
        ("Post", "new() { Tags = new HashSet<string>() }", "given.Tags is a set"),
        ("Post", "new()", null),
        ("ICollection<string>", "new HashSet<string>()", null),
    ];

    [Fact]
    public void FindFault_NamesTheFirstPlaceThatItsTypeExcludes()
    {
        string commands = string.Concat(Cases.Select((one, index) =>
            $"[Command] public void C{index}({one.Type} given) {{ }} public static {one.Type} V{index}() => {one.Value};\n"));
        Assembly build = Consumer.Of($"\n#pragma warning disable\n{Types}\n[StateMachine] public partial class M {{ {commands} }}").Load();
        MachineContract contract = MachineProbe.Of(build, "M").Contract;

        Assert.All(Cases, (one, index) =>
        {
            object? value = build.GetType("M")!.GetMethod($"V{index}")!.Invoke(null, null);
            string? fault = contract.Methods.Single(method => method.Name == $"C{index}").FindFault?.Invoke(value);
            Assert.Equal(one.Fault, fault?.Split(',')[0]);
        });
    }
}
