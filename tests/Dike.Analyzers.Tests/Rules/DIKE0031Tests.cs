using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0031Tests
{
    [SampledTheory]
    [InlineData("[Command] public int A(Item item) => [|item.GetHashCode()|];")]
    [InlineData("[Command] public int A() => [|current.GetHashCode()|] + [|corner.GetHashCode()|] + [|(1, 2).GetHashCode()|];")]
    [InlineData("[Command] public int A() => [|new { name }.GetHashCode()|];")]
    [InlineData("[Command] public int A() => [|new Key(name).GetHashCode()|]; private record struct Key(string Text);")]
    [InlineData("[Command] public int A() => Bucket(count) + [|Bucket(name)|]; private static int Bucket<T>(T key) where T : notnull => key.GetHashCode() & 7;")]
    [InlineData("[Command] public int A() => [|new Key().GetHashCode()|]; private class Key { public override int GetHashCode() => HashCode.Combine(1); }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0031", members);

    [SampledTheory]
    [InlineData("[Command] public int A(Guid id, DayOfWeek day, long? n) => id.GetHashCode() ^ day.GetHashCode() ^ n.GetHashCode() ^ EqualityComparer<int>.Default.GetHashCode(count);")]
    [InlineData("[Command] public int A() => new Key(1, 2).GetHashCode(); private record struct Key(int X, long Y);")]
    [InlineData("[Command] public int A() => new Key().GetHashCode(); private class Key { public override int GetHashCode() => 7; }")]
    [InlineData("""[Command] public bool A() => new HashSet<Key>().Add(new Key()); private class Key { public override int GetHashCode() => HashCode.Combine("a"); }""")]
    [InlineData("[Command] public int A() => open.Distinct(new ById()).Count(); private class ById : IEqualityComparer<Order> { public bool Equals(Order? a, Order? b) => a?.Id == b?.Id; "
        + "public int GetHashCode(Order o) => o.Id.GetHashCode(); }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
