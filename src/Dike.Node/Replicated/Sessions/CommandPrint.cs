using System.IO.Hashing;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// What a command says, as 64 bits that are the same on every replica. Kept with its result: an id that comes again with something else to do is a mistake of its caller,
/// who must not get the answer to another question.
/// </summary>
internal static class CommandPrint
{
    public static ulong Of(in LogEntry entry) => Of(entry.Method, entry.Key, entry.Arguments.Span);

    public static ulong Of(Call call) => Of(call.Method, call.Key, call.Arguments.Span);

    /// <summary>Whether two calls want the same done.</summary>
    public static bool AreEqual(Call one, Call other) =>
        one.Method == other.Method && one.Key == other.Key && one.Arguments.Span.SequenceEqual(other.Arguments.Span);

    private static ulong Of(uint method, string key, ReadOnlySpan<byte> arguments) => XxHash3.HashToUInt64(arguments, unchecked((long)KeyRing.Hash(key, seed: method)));
}
