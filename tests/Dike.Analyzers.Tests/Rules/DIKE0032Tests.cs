using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0032Tests
{
    [SampledTheory]
    [InlineData("""[Command] public bool A(string s) => [|s.StartsWith("a")|] || [|string.Compare(s, name)|] > 0 || s.Equals(name, [|StringComparison.CurrentCulture|]);""")]
    [InlineData("private readonly SortedSet<string> sorted = [|[]|];")]
    [InlineData("private readonly SortedSet<(int, string)> sorted = [|new()|];")]
    [InlineData("[Command] public string A() => [|open.OrderBy(o => o.Id)|].First().Id;")]
    [InlineData("[Command] public string A() => (from o in open orderby [|o.Id|] select o.Id).First();")]
    [InlineData("[Command] public string? A() => [|open.Max(o => o.Id)|];")]
    [InlineData("[Command] public void A(string[] all) { Sort(slots); [|Sort(all)|]; } private static void Sort<T>(T[] items) => Array.Sort(items);")]
    [InlineData("""[Command] public string A() => [|Max(name, "b")|]; private static T Max<T>(T a, T b) where T : IComparable<T> => a.CompareTo(b) > 0 ? a : b;""")]
    [InlineData("""const StringComparison Loosely = StringComparison.CurrentCultureIgnoreCase; [Command] public bool A() => name.Equals("a", [|Loosely|]);""")]
    [InlineData("[Command] public int A() => [|new Names()|].Count; private class Names : SortedSet<string>;")]
    [InlineData("[Command] public int A([|SortedSet<(string, int)> all|]) => all.Min.Item2;")]
    [InlineData("public sealed record Name(string Text) : IComparable<Name> { public int CompareTo(Name? other) => Text.CompareTo(other!.Text); } [Command] public void A([|List<SortedDictionary<Name, int>> all|]) { }")]
    [InlineData("public sealed class Batch { public SortedSet<(string, int)> All { get; } = []; } [Command] public int A([|Batch batch|]) => "
        + "batch.All.Min.Item2;")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0032", members);

    [SampledTheory]
    [InlineData("[Command] public double A(string s) => double.Parse(s, NumberStyles.Float) + double.Parse(s, null);")]
    [InlineData("""[Command] public string A(int n, decimal? d) => $"{n}" + d;""")]
    [InlineData("[Command] public void A(double d) => name += d;")]
    [InlineData("""[Command] public Reply A(CommandContext c) => Reply.Reject("late", "at " + $"{c.Time:t}");""")]
    [InlineData("""[Command] public Reply A(Item item) => Reply.Reject("dear", $"{item}");""")]
    [InlineData("""[Command] public string A(Item item) => item.ToString() + string.Create(CultureInfo.InvariantCulture, $"{item}");""")]
    [InlineData("""[Command] public string A(double d) => string.Format("{0} {1:X}", d, count) + new StringBuilder().Append(d).Append($"{d}") + string.Join(',', numbers);""")]
    [InlineData("""private int level; [Command] public string A() { level--; return $"{level}"; }""")]
    [InlineData("""[Command] public string A(int n) { int left = numbers.Count; left -= n; return $"{left} {numbers.Count:N0}"; }""")]
    [InlineData("""[Command] public string A(long? n, string? s) => $"{n} {s?.Length - 5}";""")]
    [InlineData("[Command] public double A(string s) => Read<double>(s); static T Read<T>(string s) where T : IParsable<T> => T.Parse(s, null);")]
    [InlineData("""[Command] public string A(double d) => Show(d); static string Show<T>(T n) where T : IFormattable => n.ToString("F2", null);""")]
    [InlineData("""[Command] public string A(int n, int m) { if (n < 0 && m < 0) return ""; if (m < 0) count++; return $"{n}" + (n is < 5 ? $"{m:D}" : ""); }""")]
    [InlineData("""[Command] public string A(int n) { if (n < 0) return ""; n -= 5; return $"{n}"; }""")]
    [InlineData("""[Command] public string A(int n) { if (n is < -1 or > 9) return ""; return $"{n}"; }""")]
    [InlineData("""[Command] public string A(int n) => Show(1) + Show(n); static string Show(int n) => $"{n}";""")]
    [InlineData("""long last; [Command] public void Set(long n) => last = n; [Command] public string A() => $"{last}";""")]
    [InlineData("""[Command] public string A() => $"{current.Amount}"; static class Far { public static void Cut(Order o) => (o.Amount, _) = (-1, 0); }""")]
    [InlineData("""public sealed record Rev(long N); Rev rev = new(1); [Command] public void Set(long n) => rev = new(n); [Command] public string A() => $"{rev.N}";""")]
    [InlineData("""public sealed record Rev(long N); Rev rev = new(1); [Command] public void Set(long n) => rev = rev with { N = n }; [Command] public string A() => $"{rev.N}";""")]
    [InlineData("""public sealed record Rev(long N); Rev rev = new(1); [Command] public void Set(Rev given) => rev = given; [Command] public string A() => $"{rev.N}";""")]
    [InlineData("""[Command] public string A(string a, string b) => stock[a] < stock[b] ? $"{stock[a] - stock[b]} {stock[b] - stock[a]}" : "";""")]
    [InlineData("""[Command] public string A(string t) { if (t.Length > 40) return $"{t.Length - 4000} too many"; return t; }""")]
    [InlineData("""[Command] public string[] A(int first) => [.. Enumerable.Range(first, 3).Select(n => $"A{n}")];""")]
    [InlineData("""[Command] public string[] A() => [.. Enumerable.Range(0, 3).Select(n => -n).Select(n => $"A{n}")];""")]
    [InlineData("""[Command] public void A() { for (int row = 3; row > 0; row--) { row -= 5; name = $"R{row}"; } }""")]
    [InlineData("""[Command] public void A() { for (int row = 3; row > -5; row--) name = $"R{row}"; }""")]
    [InlineData("""[Command] public string A(CommandContext context) => $"H{context.Time.Hour - 1}";""")]
    [InlineData("""[Command] public string A() { var found = (Index: numbers.IndexOf(3), Item: 3); return $"{found.Index}"; }""")]
    [InlineData("""[Command] public string A(decimal price) { var text = new StringWriter(); text.Write(price); return text.ToString(); }""")]
    [InlineData("""[Command] public void A(List<decimal> prices) => prices.ForEach(new StringWriter().Write);""")]
    [InlineData("""[Command] public void A(decimal price, bool plain) => (plain ? new StringWriter(CultureInfo.InvariantCulture) : new StringWriter()).Write(price);""")]
    [InlineData("""[Command] public void A(double share) => new StreamWriter(new MemoryStream()).Write("{0} {1:F1}", name, share);""")]
    [InlineData("""[Command] public string A(decimal d) => Line("{0}", d); static string Line(string format, params object[] all) => string.Format(format, all);""")]
    [InlineData("""[Command] public string A(double d) => Show(d); static string Show(object? one) => Inner(one); static string Inner(object? one) => $"<{one}>";""")]
    [InlineData("""[Command] public string A(double d) => Show(d); static string Show(params ReadOnlySpan<object> all) => string.Join(",", all);""")]
    [InlineData("""[Command] public string A(decimal d) { object boxed = d; return "at " + boxed; }""")]
    public Task HostCulture_IsFlaggedOnlyInAStaticInitializer(string members) => Shop.NeedsCultureAsync("DIKE0032", members);

    [SampledTheory]
    [InlineData("""[Command] public bool A(string s) => s.StartsWith("a", StringComparison.Ordinal) && s.IndexOf('a', 1) > 0 && s.Contains("b") && s == name.ToUpperInvariant();""")]
    [InlineData("""[Command] public string A(double d) => d.ToString(CultureInfo.InvariantCulture) + FormattableString.Invariant($"{d}") + string.Create(CultureInfo.InvariantCulture, $"{d:F2}");""")]
    [InlineData("""[Command] public string A(double d) => string.Format(CultureInfo.InvariantCulture, "{0}", d) + new StringBuilder().Append(CultureInfo.InvariantCulture, $"{d}");""")]
    [InlineData("""[Command] public string A(Guid id, bool b, char c, DayOfWeek day, uint n, TimeSpan t, Uri u) => $"{id:N} {b} {c} {day} {n} {t} {u}" + id + n.ToString() + day.ToString();""")]
    [InlineData("""[Command] public string A(int n, CommandContext c) => $"{n:X8} {c.Time:O} {c.Index} {c.Time.Year:D4}" + c.Time.ToString("s") + n.ToString("x") + Convert.ToString(n, 2);""")]
    [InlineData("""private long next = 1; [Command] public string A() => $"order-{next++:D6}";""")]
    [InlineData("""[Command] public string A() { int number = open.Count + 1; return "#" + number + "/" + name.Length.ToString(); }""")]
    [InlineData("""[Command] public void A(int n) { for (int i = 0; i < n; i++) tags.Add($"seat-{i}"); }""")]
    [InlineData("""[Command] public void A(decimal d) { if (d < 0) throw new ArgumentException($"{d} is negative: " + d.ToString()); }""")]
    [InlineData("""[Command] public void A(int n) => throw new Refused(n); private class Refused(int n) : Exception($"not {n}");""")]
    [InlineData("""[Command] public string A(string[] all) => string.Join(", ", all) + string.Concat(all) + string.Format("{0}", name) + new StringBuilder().Append(name).Append('-', count);""")]
    [InlineData("[Command] public int A() { numbers.Sort(); return open.OrderBy(o => o.Amount).ThenBy(o => o.Id, StringComparer.Ordinal).Max(o => o.Amount); }")]
    [InlineData("""[Command] public string A(int year, string? s) => $"{DateTime.DaysInMonth(year, 2)} {s?.Length}";""")]
    [InlineData("[Command] public int A(string[] all) => all.Max(s => s.Length) + all.OrderBy(s => s.Length).Count() + new SortedDictionary<int, string>().Count;")]
    [InlineData("[Command] public int A() => ImmutableSortedSet<string>.Empty.WithComparer(StringComparer.Ordinal).Count + new PriorityQueue<string, int>().Count;")]
    [InlineData("[Command] public int A(string s) => int.TryParse(s, CultureInfo.InvariantCulture, out int n) ? n : (int)Enum.Parse<DayOfWeek>(s);")]
    [InlineData("""[Command] public string A() => $"{new Tag(name, true)}"; private record Tag(string Text, bool IsNew);""")]
    [InlineData("""public long Last { get; private set; } long Next() => ++Last; [Command] public string A() => $"mail-{Next()}";""")]
    [InlineData("""[Command] public string[] A(int n) => n > 100 ? [$"{n} is too much"] : [.. open.Select((o, i) => $"{i + 1}. {o.Id}")];""")]
    [InlineData("[Command] public double A(string s) => Read<double>(s) + Raw<Guid>(s).Version; static T Read<T>(string s) where T : IParsable<T> => T.Parse(s, CultureInfo.InvariantCulture); "
        + "static T Raw<T>(string s) where T : IParsable<T> => T.Parse(s, null);")]
    [InlineData("""[Command] public string A(int n, long m) { if (n <= 0 || n > 9) return ""; ArgumentOutOfRangeException.ThrowIfNegative(m); return $"{n} {m}"; }""")]
    [InlineData("""[Command] public string A(int n, int m) => n is < 0 or > 9 ? "" : 0 <= m && name != "" ? $"{n} {m}" : $"{Math.Clamp(m, 1, 9)}";""")]
    [InlineData("""public record Line(int Size); [Command] public string A(Line line) { if (line.Size < 1) throw new ArgumentException(); return $"{line.Size}"; }""")]
    [InlineData("""[Command] public string A() => Show(1) + Show(open.Count); static string Show(int n) => $"{n}";""")]
    [InlineData("""long last; [Command] public string A(CommandContext c) { last = Math.Max(last + 1, c.Index); return $"{last}"; }""")]
    [InlineData("""[Command] public void A() { foreach (var (at, order) in open.Index()) order.Notes.Add($"{at + 1} {order.Notes.Count}"); }""")]
    [InlineData("""public class Job { public int Tries { get; set; } } Job job = new() { Tries = 1 }; [Command] public string A() => $"{++job.Tries}";""")]
    [InlineData("""public sealed record Rev(long N); Rev? rev; [Command] public void Set(CommandContext c) => rev = new(c.Index); [Command] public string A() => $"{rev?.N ?? 0}";""")]
    [InlineData("""[Command] public string A(int n) { if (count < n) { return $"{n - count} short"; } count -= n; return ""; }""")]
    [InlineData("""[Command] public Reply A(decimal d, int n, CommandContext c) => Reply.Reject("late", $"{d:N2} of {n,4} " + $"at {c.Time:t}");""")]
    [InlineData("""[Command] public string A(string t) { if (t.Length > 4000) return $"{t.Length - 4000} too many"; return t; }""")]
    [InlineData("""[Command] public string[] A() => [.. Enumerable.Range(1, 9).Where(n => n != 4).SelectMany(row => Enumerable.Range(1, 6).Select(seat => $"{row}-{seat}"))];""")]
    [InlineData("""[Command] public string[] A() => [.. open.Index().Select(line => $"{line.Index + 1}: {line.Item.Id}")];""")]
    [InlineData("""[Command] public void A() { for (int row = open.Count; row > 0; row--) name += $"R{row}"; }""")]
    [InlineData("""[Command] public string A(CommandContext context, DateOnly day) => $"Q{((context.Time.Month - 1) / 3) + 1} W{System.Globalization.ISOWeek.GetWeekOfYear(day)}";""")]
    [InlineData("""[Command] public string A(ulong free) => $"S{System.Numerics.BitOperations.TrailingZeroCount(free)}";""")]
    [InlineData("""[Command] public string A(decimal price) { var text = new StringWriter(CultureInfo.InvariantCulture); text.Write(price); return text.ToString(); }""")]
    [InlineData("""[Command] public void A(List<decimal> prices, List<char> letters) { prices.ForEach(new StringWriter(CultureInfo.InvariantCulture).Write); letters.ForEach(new StringWriter().Write); }""")]
    [InlineData("""[Command] public void A(decimal price) => new System.CodeDom.Compiler.IndentedTextWriter(new StringWriter()).Write(price);""")]
    [InlineData("""[Command] public void A(char[] letters, int from, int many) { var text = new StringWriter(); text.Write(letters, from, many); text.Write(letters); text.Write(numbers.Count); text.Write(true); }""")]
    [InlineData("[Command] public int A() { var all = ImmutableSortedSet.CreateBuilder<string>(); all.KeyComparer = StringComparer.Ordinal; return all.Count; }")]
    [InlineData("""[Command] public string A(decimal d) => Line("{0}", d); static string Line(string format, params object[] all) => string.Format(CultureInfo.InvariantCulture, format, all);""")]
    [InlineData("""[Command] public string A(int n, Guid id) => Line("{0} {1:x} {2} {3}", id, n, open.Count, name); static string Line(string format, params object[] all) => string.Format(format, all);""")]
    [InlineData("""[Command] public void A(decimal d) => Require(d > 0, d); static void Require(bool holds, object shown) { if (!holds) throw new ArgumentException($"{shown}"); }""")]
    [InlineData("""[Command] public Reply A(decimal d) => Tell(d); static Reply Tell(object shown) => Reply.Done.Then(_ => Console.WriteLine("at " + shown));""")]
    [InlineData("""[Command] public string A(decimal d) => Show(d); static string Show(object one) => one is IFormattable f ? f.ToString(null, CultureInfo.InvariantCulture) : "" + one;""")]
    [InlineData("""[Command] public string A(CommandContext c) => Line(name, c.Time) + Also(c.Time); static string Line(object a, object b) => $"{a}@{b:O}"; static string Also(object a) => string.Format("{0:O}", a);""")]
    [InlineData("""[Command] public string A(CommandContext c) => Line("{0} {1:O}", name, c.Time); static string Line(string format, object a, object b) => string.Format(format, a, b);""")]
    [InlineData("""[Command] public string? A(decimal d) => Show(d); static string? Show(object one) => (one as IFormattable)?.ToString(null, CultureInfo.InvariantCulture) ?? one.ToString();""")]
    [InlineData("""[Command] public string A(double d) { object boxed = (uint)d; return "at " + boxed + boxed.ToString(); }""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(Shop.InStaticInitializer(members));

    [Theory]
    [InlineData("[Command] public int A(SortedSet<string> names, SortedSet<(long, int)> pairs, HashSet<(string, int)> loose) => pairs.Min.Item2;")]
    [InlineData("public sealed class Batch { public SortedSet<(string, int)> All { get; } = new(Comparer<(string, int)>.Create((a, b) => a.Item2 - b.Item2)); } [Query] public int A(Batch batch) => batch.All.Count;")]
    public Task SortedArgument_WithAnOrderOfItsOwn_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [SampledTheory(IsSlow = true)]
    [InlineData(
        """[Command] public bool A(string? s) => s?.ToUpper() == name.ToLower() && name.StartsWith("a") && s?.IndexOf("b", 1) > 0;""",
        """[Command] public bool A(string? s) => s?.ToUpperInvariant() == name.ToLowerInvariant() && name.StartsWith("a", StringComparison.Ordinal) && s?.IndexOf("b", 1, StringComparison.Ordinal) > 0;""")]
    [InlineData(
        "[Command] public int A(string s) => s.ToUpper().CompareTo(name);",
        "[Command] public int A(string s) => string.CompareOrdinal(s.ToUpperInvariant(), name);")]
    [InlineData(
        """[Command] public string A(string s) => double.TryParse(s, out double d) ? d.ToString("F") : s;""",
        """[Command] public string A(string s) => double.TryParse(s, CultureInfo.InvariantCulture, out double d) ? d.ToString("F", CultureInfo.InvariantCulture) : s;""")]
    [InlineData(
        """[Command] public string A(int n, double d) => $"{n} {d}";""",
        """[Command] public string A(int n, double d) => string.Create(CultureInfo.InvariantCulture, $"{n} {d}");""")]
    [InlineData(
        "[Command] public string A(int n, double? d) => name + (n - 1) + d;",
        "[Command] public string A(int n, double? d) => name + ((n - 1).ToString(CultureInfo.InvariantCulture)) + d?.ToString(CultureInfo.InvariantCulture);")]
    [InlineData(
        """[Command] public string A(int n) => string.Format("{0}{1}", n, -n);""",
        """[Command] public string A(int n) => string.Format(CultureInfo.InvariantCulture, "{0}{1}", n, -n);""")]
    [InlineData(
        "private readonly SortedSet<string> a = [], b = new();",
        "private readonly SortedSet<string> a = new(StringComparer.Ordinal), b = new(StringComparer.Ordinal);")]
    [InlineData(
        "[Command] public Order A() => First(); [Command] public Order B() => First(); Order First() => open.OrderBy(o => o.Id).First();",
        "[Command] public Order A() => First(); [Command] public Order B() => First(); Order First() => open.OrderBy(o => o.Id, StringComparer.Ordinal).First();")]
    [InlineData(
        """[Command] public bool A() => name.Equals("a", StringComparison.CurrentCultureIgnoreCase);""",
        """[Command] public bool A() => name.Equals("a", StringComparison.OrdinalIgnoreCase);""")]
    [InlineData("""[Command] public string A(Item item) => $"{item}";""", null)]
    [InlineData("private readonly SortedSet<(int, string)> sorted = new();", null)]
    [InlineData(
        "[Command] public bool A(string s) => name.CompareTo(s) == 1;",
        "[Command] public bool A(string s) => Math.Sign(string.CompareOrdinal(name, s)) == 1;")]
    [InlineData(
        "[Command] public bool A(string s) { int order = string.Compare(name, s); return order is -1; }",
        "[Command] public bool A(string s) { int order = Math.Sign(string.Compare(name, s, StringComparison.Ordinal)); return order is -1; }")]
    [InlineData("[Command] public bool A(double d) => new char[9].AsSpan().TryWrite($\"{d}\", out _);", null)]
    [InlineData(
        "[Command] public int A(string s) => (name + s).CompareTo(s);",
        "[Command] public int A(string s) => string.CompareOrdinal((name + s), s);")]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) =>
        Shop.FixesAsync<CultureFixProvider>(InHostCulture(members)!, InHostCulture(expected));

    private static string? InHostCulture(string? members) =>
        members?.Contains(" A(", StringComparison.Ordinal) == true ? Shop.InStaticInitializer(members) : members;
}
