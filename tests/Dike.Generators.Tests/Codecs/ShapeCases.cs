namespace Dike.Generators.Tests.Codecs;

/// <summary>Every supported shape at least once; see the table in docs/reference/types.md.</summary>
internal static class ShapeCases
{
    /// <summary>The user types that the cases mention.</summary>
    public const string Types = """
        [assembly: SurrogateConverter(typeof(Shapes.Foreign))]
        [assembly: SurrogateConverter(typeof(Shapes.MaybeConverter<>))]

        namespace Shapes;

        public readonly struct Tick(short count) { public short Count => count; }
        public readonly struct Maybe<T>(T[] items) { public T[] Items => items ?? []; }
        public abstract record Term { public sealed record One : Term; public sealed record Twice(Term Of) : Term; }

        internal sealed class Foreign : ISurrogateConverter<Tick, short>, ISurrogateConverter<Term, Term?[]>, ISurrogateConverter<System.Net.IPAddress, uint>
        {
            public static short ToSurrogate(Tick value) => value.Count;
            public static Tick FromSurrogate(short surrogate) => new(surrogate);
            public static Term?[] ToSurrogate(Term value) => value is Term.Twice twice ? [twice.Of] : [];
            public static Term FromSurrogate(Term?[] surrogate) => surrogate is [{ } of] ? new Term.Twice(of) : new Term.One();
            static uint ISurrogateConverter<System.Net.IPAddress, uint>.ToSurrogate(System.Net.IPAddress value) => System.Buffers.Binary.BinaryPrimitives.ReadUInt32LittleEndian(value.GetAddressBytes());
            static System.Net.IPAddress ISurrogateConverter<System.Net.IPAddress, uint>.FromSurrogate(uint surrogate) => new(surrogate);
        }

        internal sealed class MaybeConverter<T> : ISurrogateConverter<Maybe<T>, T[]>
        {
            public static T[] ToSurrogate(Maybe<T> value) => value.Items;
            public static Maybe<T> FromSurrogate(T[] surrogate) => new(surrogate);
            public static bool AreEqual(Maybe<T> value, Maybe<T> converted) => value.Items.SequenceEqual(converted.Items);
        }

        public enum Small : byte { One = 1, Two = 2 }
        public enum Wide : long { Far = 1L << 40 }
        public record Person(string Name, int Age);
        public record Wife(string Name, int Age, Person? Spouse) { public Small Kind { get; init; } public int Ignored => Age * 2; }
        public readonly record struct Point(int X, int Y);
        public struct Padded { public byte A; public long B; public bool C; }
        public class Settable { public string? Text { get; set; } public int Number { get; init; } public required Guid Id { get; set; } }
        public sealed class ReadOnly { public ReadOnly(int number, string text) { Number = number; Text = text; } public int Number { get; } public string Text { get; } }
        public sealed class Closed { private readonly List<byte> _all = []; private Closed() { } public IReadOnlyList<byte> All => _all; public static Closed Of(byte one) { Closed made = new(); made._all.Add(one); return made; } }
        public readonly struct Cents(int whole) { private readonly int _cents = 100 * whole; public int Value => _cents; }
        public class Base { public int First { get; set; } }
        public class Derived : Base { public int Second; }
        public sealed record Tree(int Value, Tree? Left, Tree? Right);
        public sealed record Forest(List<Forest> Trees);
        public sealed class Cell { public int Value; }
        public sealed record Holder(Cell Cell);
        public record Box<T>(T Content);
        public class @class { public int @event { get; set; } public string @int = ""; }
        public static class Outer { public sealed record Person(double Weight); }

        [MemoryPack.MemoryPackable, MemoryPack.MemoryPackUnion(300, typeof(Square)), MemoryPack.MemoryPackUnion(0, typeof(Circle))]
        public abstract record Figure;

        [MemoryPack.MemoryPackable, MemoryPack.MemoryPackUnion(7, typeof(Circle))]
        public interface IRound;

        [MemoryPack.MemoryPackable]
        public sealed record Circle(short Radius) : Figure, IRound, MemoryPack.IMemoryPackable<Circle>
        {
            public static void RegisterFormatter() { }
            public static void Serialize<T>(ref MemoryPack.MemoryPackWriter<T> writer, scoped ref Circle? value)
                where T : System.Buffers.IBufferWriter<byte> => writer.WriteUnmanaged(value!.Radius);
            public static void Deserialize(ref MemoryPack.MemoryPackReader reader, scoped ref Circle? value) => value = new(reader.ReadUnmanaged<short>());
        }

        [MemoryPack.MemoryPackable]
        public sealed record Square(byte Side) : Figure, MemoryPack.IMemoryPackable<Square>
        {
            public static void RegisterFormatter() { }
            public static void Serialize<T>(ref MemoryPack.MemoryPackWriter<T> writer, scoped ref Square? value)
                where T : System.Buffers.IBufferWriter<byte> => writer.WriteUnmanaged(value!.Side);
            public static void Deserialize(ref MemoryPack.MemoryPackReader reader, scoped ref Square? value) => value = new(reader.ReadUnmanaged<byte>());
        }
        """;

    public static IReadOnlyList<ShapeCase> All { get; } = [.. Scalars(), .. Collections(), .. UserTypes()];

    private static IEnumerable<ShapeCase> Scalars() =>
    [
        new("bool", "true", "01"),
        new("byte", "200", "C8"),
        new("sbyte", "-2", "FE"),
        new("short", "-2", "FEFF"),
        new("ushort", "65534", "FEFF"),
        new("char", "'ß'", "DF00"),
        new("int", "-2", "FEFFFFFF"),
        new("uint", "4294967294", "FEFFFFFF"),
        new("long", "1L << 40", "0000000000010000"),
        new("ulong", "ulong.MaxValue", "FFFFFFFFFFFFFFFF"),
        new("Int128", "-1", "FFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFF"),
        new("UInt128", "UInt128.MaxValue - 1", "FEFFFFFFFFFFFFFFFFFFFFFFFFFFFFFF"),
        new("Half", "(Half)1.5", "003E"),
        new("Half", "BitConverter.UInt16BitsToHalf(0x7E01)", "00FE"),
        new("float", "-0f", "00000080"),
        new("float", "BitConverter.UInt32BitsToSingle(0x7FC12345)", "0000C0FF"),
        new("double", "1.5", "000000000000F83F"),
        new("double", "-0d", "0000000000000080"),
        new("double", "BitConverter.UInt64BitsToDouble(0x7FF8000000000123)", "000000000000F8FF"),
        new("decimal", "-1.50m", "96000000000000000000000000000280"),
        new("string", "\"añ😀\"", "0700000061C3B1F09F9880"),
        new("string", "\"\"", "00000000"),
        new("string", "\"a\\ud800\"", "FDFFFFFF610000D8"),
        new("string", "new string('ñ', 300)"),
        new("string?", "null", "FFFFFFFF"),
        new("Guid", "new Guid(\"00112233-4455-6677-8899-aabbccddeeff\")", "33221100554477668899AABBCCDDEEFF"),
        new("DateTime", "new DateTime(1, DateTimeKind.Utc)", "010000000000000001"),
        new("DateTime", "new DateTime(2, DateTimeKind.Unspecified)", "020000000000000000"),
        new("DateTimeOffset", "new DateTimeOffset(36000000000, TimeSpan.FromHours(1))", "00000000000000003C00"),
        new("TimeSpan", "TimeSpan.FromTicks(-3)", "FDFFFFFFFFFFFFFF"),
        new("DateOnly", "DateOnly.FromDayNumber(258)", "02010000"),
        new("TimeOnly", "new TimeOnly(5)", "0500000000000000"),
        new("System.Numerics.BigInteger", "System.Numerics.BigInteger.Parse(\"-300\")", "02000000D4FE"),
        new("Uri", "new Uri(\"/a\", UriKind.Relative)", "020000002F61"),
        new("Version", "new Version(1, 2)", "03000000312E32"),
        new("int?", "7", "0107000000"),
        new("int?", "null", "00"),
        new("DateTimeOffset?", "DateTimeOffset.UnixEpoch"),
        new("Shapes.Small", "Shapes.Small.Two", "02"),
        new("Shapes.Wide", "Shapes.Wide.Far", "0000000000010000"),
        new("Shapes.Small?", "(Shapes.Small)77", "014D"),
    ];

    private static IEnumerable<ShapeCase> Collections() =>
    [
        new("byte[]", "[1, 2, 255]", "030000000102FF"),
        new("byte[]?", "null", "FFFFFFFF"),
        new("long[]", "[1, -1]", "020000000100000000000000FFFFFFFFFFFFFFFF"),
        new("char[]", "['a', 'b']", "0200000061006200"),
        new("Memory<byte>", "new byte[] { 1, 2, 255 }", "030000000102FF"),
        new("ReadOnlyMemory<byte>", "new byte[] { 9, 1, 2, 9 }.AsMemory(1, 2)", "020000000102"),
        new("ReadOnlyMemory<byte>", "default", "00000000"),
        new("Memory<int>?", "new[] { 258 }", "010100000002010000"),
        new("ReadOnlyMemory<float>", "new[] { 9f, 1f, BitConverter.Int32BitsToSingle(0x7FC00001) }.AsMemory(1)", "020000000000803F0000C0FF"),
        new("Memory<string?>", "new[] { null, \"x\" }", "02000000FFFFFFFF0100000078"),
        new("Memory<Shapes.Small>", "new[] { Shapes.Small.Two }", "0100000002"),
        new("double[]", "[double.NaN, -0d]", "02000000000000000000F8FF0000000000000080"),
        new("string[]", "[\"a\", \"\"]", "02000000010000006100000000"),
        new("int[][]", "[[1], []]", "02000000010000000100000000000000"),
        new("List<int>", "[3, 1]", "020000000300000001000000"),
        new("List<string?>", "[null, \"x\"]", "02000000FFFFFFFF0100000078"),
        new("Queue<short>", "new([1, 2])", "0200000001000200"),
        new("Stack<short>", "new([1, 2])", "0200000001000200"),
        new("HashSet<int>", "[300, 2, 1]", "0300000001000000020000002C010000"),
        new("SortedSet<string>", "new(StringComparer.Ordinal) { \"b\", \"a\" }", "0200000001000000610100000062"),
        new("Dictionary<string, int>", "new() { [\"b\"] = 1, [\"a\"] = 2 }", "02000000010000006102000000010000006201000000"),
        new("Dictionary<int, List<string>>", "new() { [5] = [\"x\"], [4] = [] }"),
        new("SortedDictionary<int, bool>", "new() { [2] = true, [1] = false }", "0200000001000000000200000001"),
        new("ImmutableArray<int>", "[1, 2]", "020000000100000002000000"),
        new("ImmutableArray<int>", "default", "FFFFFFFF"),
        new("ImmutableList<string>", "[\"a\"]", "010000000100000061"),
        new("ImmutableHashSet<string>", "[\"b\", \"a\"]", "0200000001000000610100000062"),
        new("ImmutableSortedSet<int>", "[2, 1]", "020000000100000002000000"),
        new("ImmutableDictionary<string, int>", "ImmutableDictionary<string, int>.Empty.Add(\"b\", 1).Add(\"a\", 2)"),
        new("ImmutableSortedDictionary<int, string>", "ImmutableSortedDictionary<int, string>.Empty.Add(2, \"b\").Add(1, \"a\")"),
        new("System.Collections.Frozen.FrozenSet<int>", "System.Collections.Frozen.FrozenSet.ToFrozenSet(new[] { 300, 2, 1 })", "0300000001000000020000002C010000"),
        new("System.Collections.Frozen.FrozenSet<string>?", "null", "FFFFFFFF"),
        new(
            "System.Collections.Frozen.FrozenDictionary<string, int>",
            "System.Collections.Frozen.FrozenDictionary.ToFrozenDictionary(new Dictionary<string, int> { [\"b\"] = 1, [\"a\"] = 2 })",
            "02000000010000006102000000010000006201000000"),
        new("ImmutableQueue<byte>", "ImmutableQueue.Create<byte>(1, 2).Enqueue(3).Enqueue(4).Dequeue()", "03000000020304"),
        new("ImmutableStack<byte>", "ImmutableStack<byte>.Empty.Push(1).Push(2)", "020000000102"),
        new("ImmutableQueue<Shapes.Cell>", "[new() { Value = 1 }]", "010000000101000000"),
        new("IReadOnlyList<int>", "new List<int> { 4, 5 }", "020000000400000005000000"),
        new("KeyValuePair<int, string>", "new(1, \"a\")", "010000000100000061"),
        new("(int, string)", "(1, \"a\")", "010000000100000061"),
        new("(byte A, (byte B, byte C) D)", "(1, (2, 3))", "010203"),
        new("(byte, byte, byte, byte, byte, byte, byte, byte, byte)", "(1, 2, 3, 4, 5, 6, 7, 8, 9)", "010203040506070809"),
        new("ValueTuple<int>", "new(9)", "09000000"),
        new("List<(string Name, int[] Values)?>", "[(\"a\", [1, 2]), null]"),
        new("Dictionary<Guid, HashSet<(int, string)>>", "new() { [Guid.Empty] = [(2, \"b\"), (1, \"a\")] }"),
        new("Dictionary<DateOnly, decimal?>", "new() { [DateOnly.MaxValue] = null, [DateOnly.MinValue] = 1.0m }"),
        new("OrderedDictionary<string, int>", "new() { [\"b\"] = 1, [\"a\"] = 2 }", "02000000010000006201000000010000006102000000"),
        new("SortedList<short, bool>", "new() { [1] = false, [256] = true }", "02000000000101010000"),
    ];

    private static IEnumerable<ShapeCase> UserTypes() =>
    [
        new("Shapes.Person", "new(\"a\", 1)", "02010000000100000061"),
        new("Shapes.Person?", "null", "FF"),
        new("Shapes.Wife", "new(\"a\", 1, new Shapes.Person(\"b\", 2)) { Kind = Shapes.Small.One }"),
        new("Shapes.Point", "new(1, 2)", "0100000002000000"),
        new("Shapes.Point?", "new Shapes.Point(1, 2)", "010100000002000000"),
        new("Shapes.Padded", "new() { A = 1, B = 2, C = true }", "01020000000000000001"),
        new("Shapes.Settable", "new() { Text = \"t\", Number = 1, Id = Guid.Empty }"),
        new("Shapes.ReadOnly", "new(3, \"x\")", "02030000000100000078"),
        new("Shapes.Closed", "Shapes.Closed.Of(7)", "010100000007"),
        new("Shapes.Cents", "new(2)", "C8000000"),
        new("Shapes.Holder", "new(new() { Value = 1 })", "010101000000"),
        new("ImmutableList<Shapes.Cell>", "[new() { Value = 1 }]", "010000000101000000"),
        new("Shapes.Derived", "new() { First = 1, Second = 2 }", "020100000002000000"),
        new("Shapes.Tree", "new(1, new(2, null, null), null)", "0303FFFF02000000FF01000000"),
        new("Shapes.Forest", "new([new([]), new([new([])])])"),
        new("Shapes.Box<Shapes.Box<int>>", "new(new(1))", "010101000000"),
        new("Shapes.Box<Shapes.Outer.Person>", "new(new(1.5))"),
        new("Shapes.@class", "new() { @event = 1, @int = \"x\" }", "02010000000100000078"),
        new("Shapes.Figure", "new Shapes.Circle(258)", "000201"),
        new("Shapes.Figure", "new Shapes.Square(5)", "FA2C0105"),
        new("Shapes.Figure?", "null", "FF"),
        new("List<Shapes.IRound?>", "[new Shapes.Circle(1), null]", "02000000070100FF"),
        new("Dictionary<int, Shapes.Figure>", "new() { [2] = new Shapes.Circle(1), [1] = new Shapes.Square(3) }", "0200000001000000FA2C010302000000000100"),
        new("HashSet<Shapes.Circle>", "[new(2), new(1)]", "0200000001000200"),
        new("Shapes.Tick", "new(258)", "0201"),
        new("Dictionary<Shapes.Tick, Shapes.Tick?>", "new() { [new(2)] = null, [new(1)] = new Shapes.Tick(3) }", "020000000100010300020000"),
        new("Shapes.Maybe<Shapes.Maybe<byte>>", "new([new([7])])", "010000000100000007"),
        new("Shapes.Term", "new Shapes.Term.Twice(new Shapes.Term.One())", "01010000000100000000"),
        new("System.Net.IPAddress", "System.Net.IPAddress.Parse(\"10.0.0.1\")", "010A000001"),
        new("System.Net.IPAddress?", "null", "FF"),
        new("List<Shapes.Point>[]", "[[new(1, 2)], []]"),
        new("Dictionary<Shapes.Point, Shapes.Person>", "new() { [new(2, 1)] = new(\"b\", 1), [new(1, 2)] = new(\"a\", 2) }"),
    ];
}
