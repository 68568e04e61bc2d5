using System.IO.Hashing;
using System.Runtime.InteropServices;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The history of work that a message has caused. It finds a command that comes round again with one mark, as in Brent's cycle detection.
/// </summary>
/// <param name="Started">The log time at which the chain's first message arrived.</param>
/// <param name="Hops">How many messages have run so far.</param>
/// <param name="Mark">The ring and command of one of them.</param>
/// <param name="HasLooped">Whether a marked command has run again.</param>
internal sealed record MessageChain(long Started, long Hops, uint Mark, bool HasLooped)
{
    /// <summary>From this length on a loop draws a warning, which lasts <see cref="SuspectTicks"/> beyond its last message.</summary>
    public const int SuspectHops = 1_000;

    public const long SuspectTicks = 10 * TimeSpan.TicksPerSecond;

    /// <summary>The mark moves at least this often, so that a long chain which changes its commands is still found.</summary>
    private const int LongestCycle = 64;

    public static uint MarkOf(string ring, uint method) => XxHash32.HashToUInt32(MemoryMarshal.AsBytes(ring.AsSpan()), unchecked((int)method));

    /// <summary>The chain of what a message leaves when it runs in a ring.</summary>
    public static MessageChain After(OutboxItem message, string ring)
    {
        uint mark = MarkOf(ring, message.Method);
        if (message.Chain is not { } chain)
        {
            return new(message.Since, 1, mark, HasLooped: false);
        }

        long hops = chain.Hops + 1;
        return new(chain.Started, hops, long.IsPow2(hops) || hops % LongestCycle == 0 ? mark : chain.Mark, chain.HasLooped || chain.Mark == mark);
    }

    public static MessageChain Read(ref WireReader reader) => new(reader.Int64(), reader.Int64(), reader.UInt32(), reader.Bool());

    public void Write(WireWriter writer)
    {
        writer.Int64(Started);
        writer.Int64(Hops);
        writer.UInt32(Mark);
        writer.Bool(HasLooped);
    }
}
