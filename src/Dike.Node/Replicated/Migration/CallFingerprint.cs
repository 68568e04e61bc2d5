using System.IO.Hashing;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// What a command says, as 64 bits that are the same on every replica. Kept with its result: an id that comes again with something else to do is a mistake of its caller,
/// who must not get the answer to another question.
/// </summary>
internal static class CallFingerprint
{
    /// <summary>That of the call from which the leader has made the entry.</summary>
    public static ulong Of(in LogEntry entry) =>
        Of(entry.Method, entry.Key, Delivery.IsLocalIn(entry) ? Delivery.AsSent(entry.Arguments.Span) : entry.Arguments.Span);

    public static ulong Of(Call call) => Of(call.Method, call.Key, call.Arguments.Span);

    /// <summary>Whether two calls want the same done.</summary>
    public static bool AreEqual(Call one, Call other) =>
        one.Method == other.Method && one.Key == other.Key && Bare(one).SequenceEqual(Bare(other));

    /// <summary>False if a command surely differs from the one that has a result. Across layouts, <see cref="RepeatedCall"/> tells.</summary>
    public static bool MayRepeat(in LogEntry entry, StoredResult first) =>
        first.Print == Of(entry) || first.PrintLayout != LayoutTable.IdOf(entry.Method, entry.Arguments.Span);

    private static ReadOnlySpan<byte> Bare(Call call) => DescribedParts.Strip(call.Method, call.Arguments.Span, out _);

    private static ulong Of(uint method, string key, ReadOnlySpan<byte> arguments) =>
        XxHash3.HashToUInt64(DescribedParts.Strip(method, arguments, out _), unchecked((long)KeyRing.Hash(key, seed: method)));
}
