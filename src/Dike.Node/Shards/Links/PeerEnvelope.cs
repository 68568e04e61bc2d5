using System.Collections.Immutable;
using Dike.Node.Groups.Messages;
using Dike.Node.Wire;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>A message between two replicas of one group, as it travels among many in one frame.</summary>
/// <param name="Group">The group.</param>
/// <param name="From">The sending replica.</param>
/// <param name="To">The receiving replica.</param>
/// <param name="Message">A message of consensus, or null.</param>
/// <param name="Own">A message of the groups themselves, if there is none of consensus.</param>
internal readonly record struct PeerEnvelope(GroupId Group, ReplicaId From, ReplicaId To, PeerMessage? Message, GroupMessage? Own = null)
{
    /// <summary>The fewest bytes an envelope takes: group, two replicas, kind and at least as much as a configuration.</summary>
    private const int MinBytes = 3 * sizeof(int) + 1 + sizeof(uint);

    /// <summary>
    /// Whether it brings somebody up to date who can wait: everything else overtakes it. The log that a candidate pulls is none, because its group has no leader until then. Which
    /// message may overtake which, and why, stands in docs/internals/architecture.md.
    /// </summary>
    public bool IsBulk => Message switch
    {
        null => Own is SnapshotBlocks { Blocks.IsEmpty: false } or RecordPage,
        LogChunk chunk => !chunk.Batches.IsEmpty && chunk.Ballot.Owner != To,
        LearnChunk chunk => !chunk.Batches.IsEmpty,
        Repair => true,
        _ => false,
    };

    /// <summary>Whether it carries a part of a log, which the receiver misses and asks for if it is lost.</summary>
    public bool CarriesLog => Message is Accept or AcceptSync or LogChunk;

    /// <summary>The entries of an answer to who asks for a part of the log. No other message reaches back so far that its entries may be released, and each of these may be late or lost.</summary>
    public ImmutableArray<EntryBatch> AskedEntries => Message switch
    {
        LogChunk chunk => chunk.Batches,
        LearnChunk chunk => chunk.Batches,
        Repair repair => [repair.Batch],
        _ => [],
    };

    /// <summary>The same with other <see cref="AskedEntries"/>.</summary>
    public PeerEnvelope With(ImmutableArray<EntryBatch> batches) => this with
    {
        Message = Message switch
        {
            LogChunk chunk => chunk with { Batches = batches },
            LearnChunk chunk => chunk with { Batches = batches },
            _ => (Repair)Message! with { Batch = batches[0] },
        },
    };

    public void Write(WireWriter writer)
    {
        writer.Int32(Group.Value);
        writer.UInt32(From.Value);
        writer.UInt32(To.Value);
        if (Message is not null)
        {
            PaxosCodec.Write(writer, Message);
        }
        else
        {
            GroupMessageCodec.Write(writer, Own!);
        }
    }

    /// <summary>Reads the body of a PeerMessages or BulkMessages frame: a count, then the envelopes.</summary>
    /// <exception cref="InvalidFrameException">A correct node cannot have sent it.</exception>
    public static PeerEnvelope[] ReadAll(ReadOnlySpan<byte> body)
    {
        var reader = new WireReader(body);
        var envelopes = new PeerEnvelope[reader.Count(MinBytes)];
        for (int index = 0; index < envelopes.Length; index++)
        {
            var group = new GroupId(reader.Int32());
            var from = new ReplicaId(reader.UInt32());
            var to = new ReplicaId(reader.UInt32());
            envelopes[index] = GroupMessageCodec.IsKind(reader.Peek())
                ? new PeerEnvelope(group, from, to, null, GroupMessageCodec.Read(ref reader))
                : new PeerEnvelope(group, from, to, PaxosCodec.Read(ref reader));
        }

        reader.End();
        return envelopes;
    }
}
