namespace Dike.Generators.Tests.Migration;

/// <summary>The members of a machine in two builds. Each has a method Fill, and both give the same state unless the conversion is refused.</summary>
/// <param name="Old">The first build.</param>
/// <param name="New">The second build.</param>
/// <param name="Forward">The outcome of the upgrade: a constant of <see cref="MigrationCases"/>, or a part of the refusal.</param>
/// <param name="Back">That of the rollback; empty if the case is not about it.</param>
/// <param name="Removed">What the second build lists as removed.</param>
internal sealed record MigrationCase(
    string Old, string New, string Forward = MigrationCases.Converts, string Back = MigrationCases.Converts, string Removed = "")
{
    /// <summary>The outcome of the upgrade for data of release 0.3, if it differs. Dike must then warn.</summary>
    public string? Released { get; init; }

    /// <summary>Whether the guess depends on a value, so that the schemas alone give no warning.</summary>
    public bool IsGuessUnseen { get; init; }
}

internal static class MigrationCases
{
    public const string Converts = "converts";
    public const string AsIs = "as is";

    public static readonly Dictionary<string, MigrationCase> All = new()
    {
        ["Added"] = new(
            "int m; void Fill() => m = 3;",
            "int a = 5, m; List<int> b = [1]; string? z; byte[] big = new byte[999]; void Fill() => m = 3;"),
        ["AddedAndUsed"] = new(
            "int a, m; void Fill() => a = 1;",
            "int m; void Fill() { }",
            "DropMembers to \"a\"", ""),
        ["Widened"] = new(
            "int a, b, c, d, e; float f; void Fill() => (a, b, c, d, e, f) = (-1, -200, 3, 4, 128, 0.5f);",
            """
            long a; [SameUnitAs(typeof(int))] decimal b; [SameUnitAs(typeof(int))] double c; double f; long? d; System.Numerics.BigInteger e;
            void Fill() => (a, b, c, d, e, f) = (-1, -200, 3, 4, 128, 0.5);
            """),
        ["TooLarge"] = new(
            "long a; void Fill() => a = 1L << 31;",
            "int a; void Fill() { }",
            "[Migrate(nameof(a))] static int MigrateA(long old)", ""),
        ["Sign"] = new(
            "int a; void Fill() => a = -1;",
            "uint a; void Fill() => a = uint.MaxValue;",
            "does not fit", "does not fit"),
        ["Inexact"] = new(
            "long a; void Fill() => a = long.MaxValue;",
            "[SameUnitAs(typeof(long))] double a; void Fill() => a = 0.5;",
            "does not fit", "does not fit"),
        ["Null"] = new(
            "int? a; void Fill() { }",
            "int a; void Fill() { }",
            "holds null", ""),
        ["Renamed"] = new(
            "int _in, _out; void Fill() => (_in, _out) = (100, 30);",
            """[RenamedFrom("_in")] long _received; [RenamedFrom("_out")] int _paid; void Fill() => (_received, _paid) = (100, 30);"""),
        ["RenamedSilently"] = new(
            "int _in, _out; void Fill() => _in = 100;",
            "int _received, _paid; void Fill() => _paid = 30;",
            "[RenamedFrom(\"_in\")]", "[RenamedFrom(\"_paid\")]"),
        ["ZeroIsData"] = new(
            "int a = 5; void Fill() => a = 0;",
            "int b = 5; void Fill() { }",
            "Removed = [\"a\"]", ""),
        ["Removed"] = new(
            "record I(int A, int B); int x; I[] l = []; void Fill() => (x, l) = (1, [new(2, 3)]);",
            "record I(int B); I[] l = []; void Fill() => l = [new(3)];",
            Converts, "", "\"x\", \"I.A\""),
        ["NestedInitialValues"] = new(
            "record I(int M); List<I?> l = []; void Fill() => l = [new(1), null];",
            """
            public record struct Money(int Cents) { public static readonly Money One = new(100); }
            public class Limits { public int Most { get; set; } = 9; }
            public record I(int M, int A, string B, List<int> C, long D = 7) { public List<int> E { get; } = [1, 2]; public string? F;
            public Money G = Money.One; public Limits H = new(); public readonly HashSet<string> J = new(StringComparer.OrdinalIgnoreCase); }
            List<I?> l = []; void Fill() => l = [new(1, 0, "", []), null];
            """),
        ["Struct"] = new(
            "record struct P(int X, int Y); P? p; void Fill() => p = new(1, 2);",
            """record struct P([RenamedFrom("X")] int Z, int Y, int A = 5); P? p; void Fill() => p = new(1, 2);"""),
        ["StructToClass"] = new(
            "record struct P(int X); P?[] p = []; void Fill() => p = [new(1), null];",
            "record Q(int X); Q?[] p = []; void Fill() => p = [new(1), null];"),
        ["RandomInitialValue"] = new(
            "class I { public int A; } I? i; void Fill() => i = new();",
            "class I { public int A; public Guid Id = Guid.NewGuid(); } I? i; void Fill() => i = new();",
            "[Migrate(typeof(I), \"Id\")] static Guid", "lacks I.Id"),
        ["NoInitialValue"] = new(
            "record I(int A); I? i; void Fill() => i = new(1);",
            "record J(int B); record I(int A, J J); I? i; void Fill() { }",
            "no known initial value", ""),
        ["InitialMethod"] = new(
            "record I(int A); I? i; void Fill() => i = new(1);",
            """
            record J(int B); record I(int A, J J); I? i; void Fill() => i = new(1, new(4));
            [Migrate(typeof(I), "J")] static J First() => new(4);
            """),
        ["Recursive"] = new(
            "record N(int V, List<N> Next); N? n; void Fill() => n = new(1, [new(2, [new(3, [])])]);",
            "record N(long V, List<N> Next); N? n; void Fill() => n = new(1, [new(2, [new(3, [])])]);"),
        ["Collections"] = new(
            """
            Stack<int> a = []; PriorityQueue<int, int> b = new(); int[,]? c; OrderedDictionary<int, int> d = []; Memory<int> e;
            readonly StateDictionary<string, int> f = []; readonly StateQueue<int> g = new(); Deferred<int>? h; KeyValuePair<int, int> i;
            void Fill() { a.Push(1); a.Push(2); b.Enqueue(3, 4); c = new int[,] { { 5, 6 } }; d[8] = d[7] = 1; e = new int[] { 9 };
            f["\ud800"] = 2; g.Enqueue(3); h = default(Deferred<int>); i = new(4, 5); }
            """,
            """
            Stack<long> a = []; PriorityQueue<long, long> b = new(); long[,]? c; OrderedDictionary<long, long> d = []; Memory<long> e;
            readonly StateDictionary<string, long> f = []; readonly StateQueue<long> g = new(); Deferred<long>? h; KeyValuePair<long, long> i;
            void Fill() { a.Push(1); a.Push(2); b.Enqueue(3, 4); c = new long[,] { { 5, 6 } }; d[8] = d[7] = 1; e = new long[] { 9 };
            f["\ud800"] = 2; g.Enqueue(3); h = default(Deferred<long>); i = new(4, 5); }
            """),
        ["KeysAreSorted"] = new(
            "record K(int A, int B); Dictionary<K, int> d = []; void Fill() => (d[new(1, 2)], d[new(2, 1)]) = (3, 4);",
            """record K([RenamedFrom("A")] int C, int B); Dictionary<K, int> d = []; void Fill() => (d[new(1, 2)], d[new(2, 1)]) = (3, 4);"""),
        ["KeysCollide"] = new(
            "record K(int A, int B); HashSet<K> s = []; void Fill() => s = [new(1, 1), new(1, 2)];",
            "record K(int A); HashSet<K> s = []; void Fill() { }",
            "two keys", "", "\"K.B\""),
        ["ListToSet"] = new(
            "List<int> s = []; void Fill() { }",
            "HashSet<int> s = []; void Fill() { }",
            "(List<int> old)", "(HashSet<int> old)"),
        ["TupleSwapped"] = new(
            "List<(int In, int Out)> t = []; void Fill() => t = [(1, 2)];",
            "List<(int Out, int New, int In)> t = []; void Fill() => t = [(2, 0, 1)];"),
        ["TupleRenamed"] = new(
            "(int In, int Out) t; void Fill() => t = (1, 2);",
            """[RenamedFrom("In", Element = "Got")] (int Got, int Out) t; void Fill() => t = (1, 2);""",
            AsIs, AsIs),
        ["TupleRenamedSilently"] = new(
            "(int In, int Out) t; void Fill() => t = (1, 2);",
            "(int Got, int Out) t; void Fill() => t = (1, 2);",
            "[RenamedFrom(\"In\", Element = \"Got\")]", "Element")
        { Released = AsIs },
        ["TupleRenamedInGeneric"] = new(
            "record B<T>(T V); B<(int X, int Y)>? b; void Fill() => b = new((1, 2));",
            """record B<T>(T V); [RenamedFrom("X", Element = "Z")] B<(int Z, int Y)>? b; void Fill() => b = new((1, 2));""",
            AsIs, AsIs),
        ["TupleRenamedAndRetyped"] = new(
            "(int Id, int Cents) t; void Fill() => t = (1, 200);",
            "(int Id, decimal Euros) t; void Fill() => t = (1, 2);",
            "Element", "Element"),
        ["TupleAmbiguous"] = new(
            "(int In, int Out) t; void Fill() => t = (1, 2);",
            "(int Paid, int Got) t; void Fill() => t = (2, 1);",
            "Element", "Element"),
        ["TupleInGeneric"] = new(
            "record B<T>(T V); B<(int X, int Y)>? b; void Fill() => b = new((1, 2));",
            "record B<T>(T V); B<(int Y, int X)>? b; void Fill() => b = new((2, 1));",
            "Keep their order", "Keep their order"),
        ["EnumRenumbered"] = new(
            "enum E : byte { A, B } E[] e = []; void Fill() => e = [E.A, E.B];",
            """enum E { N, [RenamedFrom("B")] C, A } E[] e = []; void Fill() => e = [E.A, E.C];"""),
        ["EnumRenumberedWithUnnamed"] = new(
            "enum E { A, B } E e; void Fill() => e = (E)9;",
            "enum E { B, A } E e; void Fill() => e = (E)9;",
            "unnamed", "unnamed")
        { Released = Converts, IsGuessUnseen = true },
        ["EnumToFlags"] = new(
            "enum E { Viewer, Editor, Admin, Owner } E[] e = []; void Fill() => e = [E.Viewer, E.Editor, E.Admin, E.Owner];",
            "[Flags] enum E { Viewer = 1, Editor = 2, Admin = 4, Owner = 8 } E[] e = []; void Fill() => e = [E.Viewer, E.Editor, E.Admin, E.Owner];"),
        ["FlagsToEnum"] = new(
            "[Flags] enum E { Viewer = 1, Editor = 2, Admin = 4, Owner = 8 } E e; void Fill() => e = E.Editor | E.Admin;",
            "enum E { Viewer, Editor, Admin, Owner } E e; void Fill() { }",
            "unnamed", ""),
        ["FlagsBecomeAValue"] = new(
            "[Flags] enum E { A = 1, B = 2 } E e; void Fill() => e = E.A | E.B;",
            "enum E { A = 1, B, C } E e; void Fill() { }",
            "unnamed", ""),
        ["FlagsByMistake"] = new(
            "[Flags] enum E { None, Editor, Admin, Owner } E e; void Fill() => e = E.Owner;",
            "[Flags] enum E { None, Editor, Admin, Owner = 4 } E e; void Fill() { }",
            "no single value", ""),
        ["Cents"] = new(
            "int p; void Fill() => p = 1999;",
            "decimal p; void Fill() => p = 1999;",
            "[SameUnitAs(typeof(int))]", "may change its unit")
        { Released = Converts },
        ["EurosToCents"] = new(
            "Dictionary<string, decimal?> p = []; void Fill() => p[\"a\"] = 19;",
            "Dictionary<string, long?> p = []; void Fill() => p[\"a\"] = 19;",
            "[SameUnitAs(typeof(decimal))]", "may change its unit")
        { Released = Converts },
        ["WidenedBesideAMethod"] = new(
            "int a, b; void Fill() => (a, b) = (1, 2);",
            """long a, b; [Migrate("a")] static long F(int old) => old * 10; void Fill() => (a, b) = (10, 2);""",
            "b changes from int to long, which may change its unit", "")
        { Released = Converts },
        ["SameUnitBesideAMethod"] = new(
            "record B<T>(T V); int a; B<int>? b; void Fill() => (a, b) = (1, new(2));",
            """
            record B<T>(T V); long a; [SameUnitAs(typeof(int))] B<long>? b; [Migrate("a")] static long F(int old) => old * 10;
            void Fill() => (a, b) = (10, new(2));
            """,
            Converts, "cannot reverse"),
        ["SameUnitOfAnEarlierChange"] = new(
            "[SameUnitAs(typeof(int))] long p; void Fill() => p = 1999;",
            "[SameUnitAs(typeof(int))] decimal p; void Fill() => p = 1999;",
            "may change its unit", "")
        { Released = Converts },
        ["MergedSilently"] = new(
            "string? _street, _city; void Fill() => (_street, _city) = (\"s\", \"c\");",
            "record Address(string Street, string City); Address? _address; void Fill() { }",
            "record Old(string _city, string _street); record New(Address _address); [Migrate] static New Migrate(Old old) => ...;", ""),
        ["Merged"] = new(
            "string _street = \"\", _city = \"\"; int n; void Fill() => (_street, _city, n) = (\"s\", \"c\", 1);",
            """
            record Address(string Street, string City); Address? _address; long n; void Fill() => (_address, n) = (new("s", "c"), 1);
            record Old(string _city, string _street); record New(Address _address);
            [Migrate] static New Migrate(Old old) => new(new(old._street, old._city));
            """,
            Converts, "lacks _address"),
        ["Split"] = new(
            "record P(string Name, int Age); List<P?> l = []; void Fill() => l = [new(\"a b\", 3), null];",
            """
            record P(string First, string Last, int Age); record OldP(string Name, int Age); List<P?> l = [];
            void Fill() => l = [new("a", "b", 4), null];
            [Migrate(typeof(P))] static P Split(OldP old) => new(old.Name.Split(' ')[0], old.Name.Split(' ')[1], old.Age + 1);
            """,
            Converts, "lacks P.First"),
        ["FilledByTuples"] = new(
            "readonly StateList<int> l = []; int z; void Fill() { l.Add(2); l.Add(3); z = 7; }",
            """
            readonly StateList<int> l = []; int z, sum, most; void Fill() { l.Add(2); l.Add(3); (z, sum, most) = (7, 12, 3); }
            [Migrate] static (int sum, int most) F((int z, int[] l) old) => (old.l.Sum() + old.z, old.l.Max());
            """,
            Converts, "lacks most and sum"),
        ["RescaledByObject"] = new(
            "int p, q; void Fill() => (p, q) = (2, 3);",
            "long p; int q; record O(int p, int q); record N(long p); [Migrate] static N F(O o) => new(o.p * o.q); void Fill() => (p, q) = (6, 3);",
            Converts, "cannot reverse"),
        ["ObjectMethodLacksItsInput"] = new(
            "int a; void Fill() => a = 1;",
            "int a, c; record O(int b); record N(int c); [Migrate] static N F(O o) => new(o.b); void Fill() { }",
            "lacks b", ""),
        ["ObjectMethodReturnsNull"] = new(
            "int a; void Fill() => a = 1;",
            "int c; record O(int a); record N(int c); [Migrate] static N? F(O o) => null; void Fill() { }",
            "returned null", ""),
        ["EnumGrown"] = new(
            "enum E { A, B } E e; void Fill() => e = E.B;",
            "enum E { A, B, C } E e; void Fill() => e = E.B;",
            AsIs),
        ["EnumReplaced"] = new(
            "enum E { A, B } E e; void Fill() => e = E.B;",
            "enum E { A, C } E e; void Fill() => e = E.C;",
            "[RenamedFrom(\"B\")]", "holds E.C"),
        ["Flags"] = new(
            "[Flags] enum E { A = 1, B = 2, All = 3 } E e; void Fill() => e = E.All;",
            "[Flags] enum E { N = 1, B = 2, A = 4, All = 7 } E e; void Fill() => e = E.A | E.B;"),
        ["Union"] = new(
            "abstract record P; record Cash(int A) : P; P?[] p = []; void Fill() => p = [new Cash(1), null];",
            """abstract record P; [RenamedFrom("Cash")] record Coin(long A) : P; P?[] p = []; void Fill() => p = [new Coin(1), null];"""),
        ["Subclass"] = new(
            "record P(int A); record S(int A, int B) : P(A); P[] p = []; void Fill() => p = [new(1), new S(2, 3)];",
            "record P(long A); record S(long A, int B) : P(A); P[] p = []; void Fill() => p = [new(1), new S(2, 3)];"),
        ["SubclassRemoved"] = new(
            "record P(int A); record S(int A) : P(A); P? p; void Fill() => p = new S(2);",
            "record P(int A); P? p; void Fill() { }",
            "[RenamedFrom(\"S\")]", ""),
        ["Method"] = new(
            "int p; void Fill() => p = 300;",
            "decimal p; [Migrate(nameof(p))] static decimal FromCents(int old) => old / 100m; void Fill() => p = 3;",
            Converts, "cannot reverse"),
        ["MethodUnused"] = new(
            "int p; void Fill() { }",
            "decimal p; [Migrate(nameof(p))] static decimal FromCents(int old) => old / 100m; void Fill() { }"),
        ["MethodDropped"] = new(
            "decimal p; [Migrate(nameof(p))] static decimal FromCents(int old) => old / 100m; void Fill() => p = 3;",
            "decimal p; void Fill() => p = 3;",
            AsIs, AsIs),
        ["MethodForAnotherType"] = new(
            "long p; void Fill() => p = 300;",
            "decimal p; [Migrate(nameof(p))] static decimal FromCents(int old) => old / 100m; void Fill() => p = 3;",
            "is stored as long", "cannot reverse"),
        ["MethodThrows"] = new(
            """string p = ""; void Fill() { }""",
            """int p; [Migrate("p")] static int Parse(string old) => int.Parse(old); void Fill() { }""",
            "threw System.FormatException"),
        ["SameType"] = new(
            "int s; void Fill() => s = 2;",
            """[RenamedFrom("s")] int ms; [Migrate("ms")] static int Scale(int old) => old * 1000; void Fill() => ms = 2000;""",
            Converts, "cannot reverse"),
        ["SameTypeOnce"] = new(
            """[RenamedFrom("s")] int ms; [Migrate("ms")] static int Scale(int old) => old * 1000; void Fill() => ms = 2000;""",
            """[RenamedFrom("s")] int ms; [Migrate("ms")] static int Scale(int old) => old * 1000; int a; void Fill() => ms = 2000;"""),
        ["SameTypeUnclear"] = new(
            "int ms; void Fill() => ms = 2;",
            """[RenamedFrom("s")] int ms; [Migrate("ms")] static int Scale(int old) => old * 1000; void Fill() => ms = 2;""",
            "unclear", AsIs),
        ["NestedMethod"] = new(
            "record I(int P); I[] l = []; void Fill() => l = [new(7)];",
            """
            record I(string P); I[] l = []; [Migrate(typeof(I), "P")] static string F(int old) => $"#{old}";
            void Fill() => l = [new("#7")];
            """,
            Converts, "cannot reverse"),
        ["MethodForACollection"] = new(
            "record I(int A, int B); List<I> l = []; void Fill() => l = [new(2, 3)];",
            """
            record I(int Sum); record OldI(int A, int B); readonly StateList<I> l = []; void Fill() => l.Add(new(5));
            [Migrate("l")] static I[] F(List<OldI> old) => [.. old.Select(i => new I(i.A + i.B))];
            """,
            Converts, "cannot reverse"),
        ["Snapshot"] = new(
            "public record S(int B); int b; public S Export() => new(b); public void Import(S s) => b = s.B; void Fill() => b = 2;",
            """
            public record S(int A, long B); int a = 5; long b; void Fill() => b = 2;
            public S Export() => new(a, b); public void Import(S s) => (a, b) = s;
            """),
    };
}
