using System.Globalization;
using System.IO.Hashing;

namespace Dike.Wire;

/// <summary>Makes a linearizable query a long poll. A successful answer has the hash of its value as its message.</summary>
/// <param name="Seen">The hash of the caller's last value. Empty for the first poll of a watch, which is answered at once.</param>
/// <param name="WaitMs">How long the node may wait for a change.</param>
internal sealed record Poll(string Seen, int WaitMs)
{
    /// <summary>The code of an answer without a value: the caller has it already.</summary>
    public const string UnchangedCode = "unchanged";

    /// <summary>The most that it adds to a call.</summary>
    public const int Bytes = sizeof(byte) + sizeof(uint) + HashLength + sizeof(int);

    private const int HashLength = 32;

    public bool IsFirst => Seen.Length == 0;

    public static string HashOf(ReadOnlySpan<byte> value, long seed = 0) =>
        XxHash128.HashToUInt128(value, seed).ToString("x32", CultureInfo.InvariantCulture);

    public static Poll Read(ref WireReader reader) => new(reader.String(HashLength), reader.Int32());

    public void Write(WireWriter writer)
    {
        writer.String(Seen);
        writer.Int32(WaitMs);
    }

    public string? Invalid(Call call) =>
        call is { IsQuery: true, Consistency: Consistency.Linearizable, Purpose: CallPurpose.Application } && WaitMs >= 0 && WaitMs <= call.TimeoutMs
            ? null
            : "a poll must be a linearizable query that waits no longer than its timeout";
}
