using System.Numerics;
using System.Text.Json;

namespace Dike.EndToEnd.Tests;

/// <summary>A machine with every form of type that a contract describes.</summary>
[StateMachine]
internal sealed partial class Showcase
{
    private long _sum;
    private Everything? _kept;

    internal enum Size : short
    {
        Small = -1,
        Large = 2,
        ExtraLarge = 3,
    }

    [Command]
    public Reply<long> Add(int n) => n == 0 ? Reply.Reject<long>("zero") : _sum += n;

    [Command]
    public void Keep(Everything value) => _kept = value;

    [Command]
    public int Count(HashSet<int> items) => items.Count;

    [Query]
    public Size Unnamed() => (Size)7;

    [Command(Internal = true)]
    public void Reset() => _sum = 0;

    [Query]
    public Everything? Kept() => _kept;

    [Query]
    public string Plain(string text, string? optional, TimeSpan? time, Size size, byte[] bytes) =>
        $"{text}|{optional ?? "none"}|{time}|{size}|{Convert.ToHexString(bytes)}";

    [Query]
    public Payment[] Pay(Payment[] payments) => payments;

    internal abstract record Payment;

    internal sealed record Cash(decimal Amount) : Payment;

    internal record Note(string? Text);

    internal sealed record SignedNote(string? Text, char Initial) : Note(Text);

    internal readonly record struct Point(int X, int? Y);

    internal sealed record Everything(
        (sbyte, byte, short, ushort, int, uint, long, ulong, Int128, UInt128, BigInteger) Integers,
        (Half, float, double, decimal, bool) Reals,
        (DateTime, DateTime, DateTimeOffset, DateOnly, TimeOnly, TimeSpan) Times,
        (Guid, Uri, Version, JsonElement, byte[]) Others,
        Dictionary<string, Size> Sizes,
        Dictionary<Point, Stack<int>?> Stacks,
        List<Note?> Notes,
        Payment Payment,
        int[,] Grid);
}
