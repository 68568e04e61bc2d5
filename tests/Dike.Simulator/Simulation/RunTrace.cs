using System.Buffers.Binary;
using System.Globalization;
using System.IO.Hashing;
using System.Text;
using Dike.Testing.Virtual;

namespace Dike.Testing.Simulation;

/// <summary>
/// Everything that happens in a run, in order: always as a hash, so that two runs can be compared, and as readable lines if somebody asks for them. An event is who, what
/// and some numbers; hashing those costs little. What they mean is said in words by <see cref="TraceText"/>, and only to a reader.
/// </summary>
internal sealed class RunTrace(EventLoop time, Action<string>? lines)
{
    private readonly XxHash3 _hash = new();
    private readonly byte[] _buffer = new byte[4 * sizeof(long)];

    public ulong Hash => _hash.GetCurrentHashAsUInt64();

    /// <summary>Whether somebody reads the lines: what is only about an event need not be made otherwise.</summary>
    public bool IsRead => lines is not null;

    /// <summary>Two numbers as one; the second is not negative.</summary>
    public static long Pack(long high, long low) => (high << 32) | (uint)low;

    /// <summary>An event.</summary>
    /// <param name="node">The node (-1: the run itself).</param>
    /// <param name="what">What happens.</param>
    /// <param name="first">See <see cref="TraceEvent"/>.</param>
    /// <param name="second">See <see cref="TraceEvent"/>.</param>
    /// <param name="about">What it happens to, for readers alone: it counts for nothing in the hash.</param>
    public void Note(int node, TraceEvent what, long first = 0, long second = 0, object? about = null)
    {
        BinaryPrimitives.WriteInt64LittleEndian(_buffer, time.Microseconds);
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.AsSpan(8), ((long)node << 32) | (uint)what);
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.AsSpan(16), first);
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.AsSpan(24), second);
        _hash.Append(_buffer);
        lines?.Invoke(string.Create(
            CultureInfo.InvariantCulture,
            $"{time.Microseconds / 1000.0,12:F3} ms  {NameOf(node),-4} {TraceText.Of(what, first, second, about)}"));
    }

    /// <summary>An event with a text of its own, which counts too.</summary>
    public void Say(int node, string text)
    {
        _hash.Append(Encoding.UTF8.GetBytes(text));
        Note(node, TraceEvent.Said, text.Length, 0, text);
    }

    private static string NameOf(int node) => node < 0 ? "run" : SimulatedNode.NameOf(node);
}

/// <summary>What can happen in a run, with the meaning of the two numbers of each event.</summary>
internal enum TraceEvent
{
    /// <summary>Something with a text of its own, of so many characters.</summary>
    Said = 1,

    /// <summary>A process starts: its incarnation, its boot number.</summary>
    Started,

    /// <summary>A process is killed.</summary>
    Crashed,

    /// <summary>A crash loses so many records that were not synced.</summary>
    Forgot,

    /// <summary>A node is down.</summary>
    Stopped,

    /// <summary>A turn begins: how many inputs, whether a tick.</summary>
    Turn,

    /// <summary>A frame leaves: for which node, its kind and its bytes.</summary>
    Sent,

    /// <summary>The network loses a frame: for which node, its kind.</summary>
    Lost,

    /// <summary>A frame arrives: from which node.</summary>
    Delivered,

    /// <summary>A connection is made: to which node, its number.</summary>
    LinkUp,

    /// <summary>A connection breaks: to which node, its number.</summary>
    LinkDown,

    /// <summary>A record goes to the disk: its group, its number.</summary>
    Appended,

    /// <summary>Everything through a position is durable.</summary>
    Synced,

    /// <summary>A replica learns that a batch is decided: its group and first slot, the hash of its content.</summary>
    Decided,

    /// <summary>A replica is another one than before: its group and role, its configuration and id.</summary>
    Became,

    /// <summary>A replica leads: its group and configuration, the number of its ballot.</summary>
    Led,

    /// <summary>A replica leads no more: its group.</summary>
    Followed,

    /// <summary>A frame of a client arrives: its kind, the group of a call.</summary>
    Asked,

    /// <summary>A node answers a client: the kind of the frame, how the call went.</summary>
    Answered,

    /// <summary>A user calls: client and number of the call, what is asked for.</summary>
    Called,

    /// <summary>A call ends: client and number of the call, how and with which value.</summary>
    Returned,

    /// <summary>A fault begins: its kind, its variant.</summary>
    FaultBegins,

    /// <summary>A fault ends: its kind.</summary>
    FaultEnds,
}
