using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The hash of a group's whole replicated state: log time, sessions, timers, transactions and every key's exported state, in an order that depends on content alone.
/// Equal states give equal hashes on every machine; replicas that applied the same slots must have equal states. Computed at once for a state check, and on the way by
/// whoever writes or reads a snapshot; all three come to the same.
/// </summary>
internal sealed class StateHash
{
    private readonly XxHash128 _hash = new();
    private readonly ArrayBufferWriter<byte> _session = new();
    private WireWriter? _sessionWriter;

    /// <summary>So many items follow: sessions first, then timers, then those about transactions if there are any, then keys.</summary>
    public void Section(int items) => Append(items);

    /// <summary>Without the messages of its results. Nothing depends on those, and a new build may word them anew, or a library in the language of its host.</summary>
    public void Session(Session session)
    {
        _session.ResetWrittenCount();
        SessionCodec.Write(_sessionWriter ??= new WireWriter(_session), session, hasMessages: false);
        Item(_session.WrittenSpan);
    }

    /// <summary>A timer, or a key and its state, as in a snapshot.</summary>
    public void Item(ReadOnlySpan<byte> item) => _hash.Append(item);

    public UInt128 End() => _hash.GetCurrentHashAsUInt128();

    public void Append(long number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        _hash.Append(bytes);
    }

    /// <summary>The hash of a state that is there as a whole.</summary>
    public static UInt128 Compute(Applier applier)
    {
        var hash = new StateHash();
        hash.Append(applier.LogTime);
        foreach (ReplicatedPart part in ReplicatedPart.All)
        {
            part.Hash(applier.Tables, hash);
        }

        return hash.End();
    }
}
