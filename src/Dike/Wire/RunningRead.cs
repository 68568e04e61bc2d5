using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;

namespace Dike.Wire;

/// <summary>A query or read-only procedure that keeps a node busy. If the node crashes meanwhile, that may be the cause.</summary>
/// <param name="Machine">Its machine.</param>
/// <param name="Method">Its tag.</param>
/// <param name="KeyMark">Too short to tell other callers the key.</param>
internal readonly record struct RunningRead(string Machine, uint Method, ushort KeyMark)
{
    /// <summary>The code of a notice.</summary>
    public const string Code = "running-reads";

    public static ushort MarkOf(string key) => (ushort)XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(key));

    /// <summary>Tells a client of all that there are now. It answers no call, so clients of earlier releases ignore it.</summary>
    public static CallResult NoticeOf(ImmutableArray<RunningRead> reads) =>
        new(0, CallStatus.NoQuorum, Outcome.NotApplied, 0, Code, "", Encode(reads));

    /// <exception cref="InvalidFrameException">It is no notice.</exception>
    public static ImmutableArray<RunningRead> In(CallResult notice) => Payloads.Decode(
        notice.Value, static (ref reader) => reader.List(static (ref one) => new RunningRead(one.String(int.MaxValue), one.UInt32(), one.UInt16())));

    private static ReadOnlyMemory<byte> Encode(ImmutableArray<RunningRead> reads) => Payloads.Encode(writer => writer.List(reads, read =>
    {
        writer.String(read.Machine);
        writer.UInt32(read.Method);
        writer.UInt16(read.KeyMark);
    }));
}
