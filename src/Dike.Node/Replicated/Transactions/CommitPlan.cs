using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// How a leader wants a transaction committed, if not by plain two-phase commit. It is logged before the caller's bytes, as a kind, a length and
/// the fields, and is no part of the command's print.
/// </summary>
internal abstract record CommitPlan(SystemCommandKind Kind)
{
    private const int Head = sizeof(byte) + sizeof(int);
    private const int UsualBytes = 48;

    public static bool IsKind(byte kind) =>
        (SystemCommandKind)kind is SystemCommandKind.Voted or SystemCommandKind.Delegated or SystemCommandKind.SingleEntry;

    /// <summary>Checked arguments without their plan.</summary>
    public static ReadOnlySpan<byte> Strip(ReadOnlySpan<byte> arguments) =>
        !arguments.IsEmpty && IsKind(arguments[0]) ? arguments[(Head + BinaryPrimitives.ReadInt32LittleEndian(arguments[1..]))..] : arguments;

    /// <exception cref="InvalidFrameException">The bytes are no plan.</exception>
    public static CommitPlan Read(ref WireReader reader)
    {
        var kind = (SystemCommandKind)reader.Byte();
        int length = reader.Count(sizeof(byte));
        int end = reader.Remaining - length;
        CommitPlan plan = kind switch
        {
            SystemCommandKind.Voted => new GatheredVotes(TransactionId.Read(ref reader), ResultCodec.ReadAnswer(ref reader)),
            SystemCommandKind.Delegated => new Delegation(reader.Int32(), reader.Int32()),
            _ => SingleEntry.Plan,
        };
        return reader.Remaining == end ? plan : throw new InvalidFrameException($"the plan of a transaction does not take {length} bytes");
    }

    /// <summary>This plan, followed by an encoded Begin.</summary>
    public ReadOnlyMemory<byte> Before(ReadOnlySpan<byte> begin)
    {
        var output = new ArrayBufferWriter<byte>(UsualBytes + begin.Length);
        var writer = new WireWriter(output);
        writer.Byte((byte)Kind);
        writer.Int32(0);
        Write(writer);
        BinaryPrimitives.WriteInt32LittleEndian(MemoryMarshal.AsMemory(output.WrittenMemory).Span[1..], output.WrittenCount - Head);
        writer.Raw(begin);
        return output.WrittenMemory;
    }

    public abstract void Write(WireWriter writer);
}

/// <summary>All other groups have voted, so the entry that runs the coordinator's part also decides.</summary>
/// <param name="Attempt">What they have prepared.</param>
/// <param name="Result">Done with their values in order, or the first rejection.</param>
internal sealed record GatheredVotes(TransactionId Attempt, StoredResult Result) : CommitPlan(SystemCommandKind.Voted)
{
    public override void Write(WireWriter writer)
    {
        Attempt.Write(writer);
        ResultCodec.WriteAnswer(writer, Result);
    }
}

/// <summary>One of the other groups runs last and commits at once, so its keys are never locked: the last agent optimization.</summary>
/// <param name="Part">Its place among the <see cref="PreparedTransaction.Others"/>.</param>
/// <param name="Group">Its number, which tells if its ring has been deleted.</param>
internal sealed record Delegation(int Part, int Group) : CommitPlan(SystemCommandKind.Delegated)
{
    public override void Write(WireWriter writer)
    {
        writer.Int32(Part);
        writer.Int32(Group);
    }
}

/// <summary>All parts are in the coordinator's log, and its leader has admitted each of them. See <see cref="SingleEntryCommits"/>.</summary>
internal sealed record SingleEntry() : CommitPlan(SystemCommandKind.SingleEntry)
{
    public static SingleEntry Plan { get; } = new();

    public override void Write(WireWriter writer)
    {
    }
}
