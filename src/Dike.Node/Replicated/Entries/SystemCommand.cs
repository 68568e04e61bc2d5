using System.Buffers;
using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// A command to Dike itself: the arguments of a call with <see cref="TransactionPart.Tag"/>, or of a <see cref="LogEntryKind.Leader"/> entry.
/// Each feature derives a family with its own decoder. The bytes are part of the log format: the kind, then the fields.
/// </summary>
internal abstract record SystemCommand(SystemCommandKind Kind)
{
    /// <summary>The machine's commands that the receiving group is to run.</summary>
    public virtual ImmutableArray<TransactionStep> OwnSteps => [];

    /// <summary>Whether it may arrive as a call. Otherwise only the group's leader logs it.</summary>
    public virtual bool IsCallable => false;

    /// <summary>The feature level below which a leader refuses the call.</summary>
    public virtual int Level => 0;

    /// <summary>The buffer that <see cref="Encode"/> starts with.</summary>
    protected virtual int UsualBytes => 160;

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>(UsualBytes);
        var writer = new WireWriter(output);
        WritePrefix(writer);
        writer.Byte((byte)Kind);
        Write(writer);
        return output.WrittenMemory;
    }

    /// <summary>The entries that the leader logs right after this call, so that they take no round of their own.</summary>
    public virtual IEnumerable<LogEntry> FollowUps(Holder leader) => [];

    protected virtual void WritePrefix(WireWriter writer)
    {
    }

    protected abstract void Write(WireWriter writer);
}
