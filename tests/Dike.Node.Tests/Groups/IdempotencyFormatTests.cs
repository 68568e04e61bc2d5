using System.Diagnostics;
using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

/// <summary>The fixtures are derived from the documented layouts, not from the encoders.</summary>
public sealed class IdempotencyFormatTests
{
    private static readonly Call Plain = new(1, 2, "M", 3, false, Consistency.Linearizable, new CommandId(4, 5, 6), 0, 1, 1, "a", default);
    private static readonly Call Keyed = Plain with { Extras = new() { IdempotencyKey = "k" } };

    [Fact]
    public void Call_EndsWithKeyAndTrace()
    {
        Assert.True(ActivityContext.TryParse("00-000102030405060708090a0b0c0d0e0f-1011121314151617-01", "a=b", true, out ActivityContext trace));
        Call call = Keyed with { Extras = Keyed.Extras! with { Trace = trace } };
        byte[] plain = Payloads.Encode(Plain.Write).ToArray();
        byte[] golden = [.. plain, .. GoldenFile.Read("Groups/CallExtras.hex")];

        Assert.Equal(golden, Payloads.Encode(call.Write).ToArray());
        Assert.Equal(call.Extras, ((Call)FrameCodec.Read(FrameKind.Call, golden)).Extras);
        Assert.InRange(golden.Length - plain.Length, 1, call.Extras!.Bytes);
        Assert.All<byte[]>(
            [golden[..^1], [.. plain, 8], [.. plain, 2], [.. plain, 1, 0, 0, 0, 0], [.. plain, 3, 1, 0, 0, 0, 65]],
            body => Assert.Throws<InvalidFrameException>(() => FrameCodec.Read(FrameKind.Call, body)));
    }

    [Fact]
    public void LogEntry_PutsTheStampBeforeTheCommand()
    {
        var header = new BatchHeader(1, 1, 1, 1, 1);
        LogEntry entry = LogEntry.Command(Keyed, default) with { Stamp = IdempotencyStamp.Of(Keyed, new TimeSpan(7)) };
        byte[] plain = BatchCodec.Encode(header, [entry with { Stamp = null }]);
        const int At = BatchCodec.HeaderBytes;
        byte[] golden = [.. plain[..At], .. GoldenFile.Read("Groups/IdempotencyStamp.hex"), .. plain[(At + 1)..]];

        LogEntry read = BatchCodec.Decode(golden).Entries[0];

        Assert.Equal(golden, BatchCodec.Encode(header, [entry]));
        Assert.Equal((LogEntryKind.Command, entry.Stamp, "a"), (read.Kind, read.Stamp, BatchCodec.CommandAt(golden, read.Offset).Key));
    }

    [Fact]
    public void StateHash_CoversResults_ButNotMessages()
    {
        Assert.Equal(HashOf("code", "one"), HashOf("code", "other"));
        Assert.NotEqual(HashOf("code", "one"), HashOf("other", "one"));

        static UInt128 HashOf(string code, string message)
        {
            var applier = new AppliedLog(new GroupDescription(default, "q", 0, [], ReplicaId.None), new MachineType<BlockingQueue>(), default).Own;
            applier.Sessions.Idempotency.Put(new IdempotencyRecord(1, 2, default, StoredResult.Rejected(Slot.First, code, message)));
            return applier.ComputeHash();
        }
    }
}
