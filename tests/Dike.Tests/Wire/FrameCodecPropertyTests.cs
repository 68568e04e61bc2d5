using System.Buffers;
using System.Text;
using CsCheck;
using Dike.Wire;

namespace Dike.Tests.Wire;

public sealed class FrameCodecPropertyTests
{
    private static readonly Gen<string> Name = Gen.String[Gen.Char['!', '~'], 1, 40];
    private static readonly Gen<string> Text = Gen.String[Gen.OneOf(Gen.Char[' ', '~'], Gen.Char['é', 'ÿ'], Gen.Char['一', '丿']), 0, 60];
    private static readonly Gen<ReadOnlyMemory<byte>> Bytes = Gen.Byte.Array[0, 200].Select(bytes => (ReadOnlyMemory<byte>)bytes);
    private static readonly Gen<Outcome> AnyOutcome = Gen.Int[0, 3].Select(value => (Outcome)value);
    private static readonly Gen<CallStatus> AnyStatus = Gen.Int[1, 13].Select(value => (CallStatus)value);

    // Calls of the number that is reserved for transactions have rules of their own.
    private static readonly Gen<uint> Methods = Gen.UInt.Where(method => method != TransactionPart.Tag);

    private static readonly Gen<Call> Commands = Gen.Select(
        Gen.Long, Gen.Int[0, int.MaxValue], Name, Methods, Gen.Long[0, long.MaxValue], Gen.ULong[2, ulong.MaxValue], Gen.Select(Name, Bytes),
        (correlation, group, machine, method, start, sequence, rest) => new Call(
            correlation, group, machine, method, false, Consistency.Linearizable, new CommandId(start, 5, sequence), sequence - 1, 1, 1, rest.Item1, rest.Item2));

    private static readonly Gen<Call> Queries = Gen.Select(
        Commands, Gen.Bool, Gen.Int[0, int.MaxValue], (call, stale, bound) => call with
        {
            IsQuery = true,
            CommandId = default,
            AnsweredUpTo = 0,
            Consistency = stale ? Consistency.Stale : Consistency.Linearizable,
            MaxStalenessMs = stale ? bound : 0,
            Extras = stale || bound % 2 == 0 ? null : new CallExtras { Poll = new Poll(Poll.HashOf(call.Arguments.Span), 1) },
        });

    private static readonly Gen<CallResult> Results = Gen.Select(
        Gen.Long, AnyStatus, AnyOutcome, Gen.Long[0, long.MaxValue], Name, Text, Bytes,
        (correlation, status, outcome, slot, code, message, value) => new CallResult(correlation, status, outcome, slot, code, message, value));

    private static readonly Gen<PartitionRoute> Partitions = Gen.Select(
        Gen.Int[0, int.MaxValue], Name.Array[0, FrameLimits.MaxMembers], Gen.Bool, Name,
        (group, members, hasLeader, leader) => new PartitionRoute(group, [.. members], hasLeader ? leader : null));

    private static readonly Gen<Routes> Tables = Gen.Select(
        Gen.Long, Gen.Long[0, long.MaxValue], Gen.Select(Name, Text).Array[0, 5], Gen.Select(Name, Name, Partitions.Array[1, 6]).Array[0, 4],
        (correlation, version, nodes, rings) => new Routes(correlation, new RoutingTable(
            version,
            [.. nodes.Select(node => new NodeRoute(node.Item1, node.Item2)).DistinctBy(node => node.Name)],
            [.. rings.Select(ring => new RingRoute(ring.Item1, ring.Item2, [.. ring.Item3])).DistinctBy(ring => ring.Name)])));

    private static readonly Gen<ReplicasCompared> Comparisons = Gen.Select(
        Gen.Long, AnyStatus, Text, Gen.Select(Name, Gen.Bool, Gen.Long[0, long.MaxValue]).Array[0, 5],
        (correlation, status, message, checks) => new ReplicasCompared(
            correlation, status, message, [.. checks.Select(check => new ReplicaCheck(check.Item1, check.Item2 ? check.Item3 : null, check.Item2 ? "ab" : null))]));

    private static readonly Gen<Frame> Frames = Gen.OneOf(
        Commands.Select(frame => (Frame)frame),
        Queries.Select(frame => (Frame)frame),
        Results.Select(frame => (Frame)frame),
        Tables.Select(frame => (Frame)frame),
        Comparisons.Select(frame => (Frame)frame),
        Gen.Select(Gen.UShort, Name, Gen.Guid, Name, Gen.ULong, (protocol, cluster, id, node, boot) => (Frame)new Hello(protocol, ConnectionRole.Founding, cluster, id, node, 1, boot, 6)),
        Gen.Select(Gen.Guid, Name, Gen.Int[1024, int.MaxValue], (id, node, max) => (Frame)new Welcome(id, node, 1, 2, 4, 3, max)),
        Gen.Select(Gen.Int[8, 12], Bytes, (action, bytes) => (Frame)new BackupCall(1, 1, (BackupAction)action, 1, 0, 1, bytes)),
        Name.Select(reason => (Frame)new Refused(reason)),
        Gen.Select(Name, Name, Gen.Int[1, 4096], (name, machine, partitions) => (Frame)new CreateRing(1, name, machine, partitions, 3, 1)),
        Gen.Select(AnyStatus, AnyOutcome, Name, Text, (status, outcome, code, message) => (Frame)new RingCreated(1, status, outcome, code, message)),
        Gen.Select(Gen.Int[0, int.MaxValue], Gen.Long[1, long.MaxValue], Gen.Int[1, 5], (group, slot, action) => (Frame)new OrderSlot(1, group, slot, (SlotAction)action, 1)),
        Gen.Select(AnyStatus, Name, Text, (status, code, message) => (Frame)new SlotOrdered(1, status, code, message)));

    [Fact]
    public void Read_WhatWriteWrote_GivesTheFrameBack() =>
        Frames.Seeded().Sample(frame => FrameAssert.Same(frame, FrameCodec.Read(frame.Kind, FrameCodecGoldenTests.Encode(frame))));

    [Fact]
    public void Routes_WithThousandsOfRings_AreRead()
    {
        var rings = Enumerable.Range(1, 5000).Select(group => new RingRoute($"r{group}", "M", [new PartitionRoute(group, ["a"], null)]));
        var routes = new Routes(1, new RoutingTable(1, [], [.. rings]));

        FrameAssert.Same(routes, FrameCodec.Read(FrameKind.Routes, FrameCodecGoldenTests.Encode(routes)));
    }

    [Fact]
    public void CallerSchema_EndsACall_AfterItsFlag()
    {
        var plain = (Call)SampleFrames.Of(FrameKind.Call) with { Extras = null };
        Call described = plain with { Extras = new CallExtras { CallerSchema = "M" } };

        byte[] body = FrameCodecGoldenTests.Encode(described);

        Assert.Equal([.. FrameCodecGoldenTests.Encode(plain), 16, 1, 0, 0, 0, (byte)'M'], body);
        Assert.Equal("M", ((Call)FrameCodec.Read(FrameKind.Call, body)).Extras!.CallerSchema);
    }

    [Fact]
    public void Retention_EndsACall_AfterASecondByteOfFlags()
    {
        var plain = (Call)SampleFrames.Of(FrameKind.Call) with { Extras = null };
        Call keyed = plain with { Extras = new CallExtras { IdempotencyKey = "k", Retention = TimeSpan.FromMinutes(1) } };

        byte[] body = FrameCodecGoldenTests.Encode(keyed);

        Assert.Equal([.. FrameCodecGoldenTests.Encode(plain), 129, 1, 1, 0, 0, 0, (byte)'k', 0, 0x46, 0xC3, 0x23, 0, 0, 0, 0], body);
        Assert.Equal(keyed.Extras, ((Call)FrameCodec.Read(FrameKind.Call, body)).Extras);
        byte[] tooShort = FrameCodecGoldenTests.Encode(keyed with { Extras = keyed.Extras with { Retention = TimeSpan.FromSeconds(59) } });
        Assert.Throws<InvalidFrameException>(() => FrameCodec.Read(FrameKind.Call, tooShort));
    }

    [Fact]
    public void Owner_EndsACall()
    {
        var plain = (Call)SampleFrames.Of(FrameKind.Call) with { Extras = null };
        var shared = new CallExtras { IdempotencyKey = "k" };
        CallExtras owned = shared with { Owner = 7 };

        byte[] body = FrameCodecGoldenTests.Encode(plain with { Extras = owned });

        Assert.Equal([.. FrameCodecGoldenTests.Encode(plain), 129, 2, 1, 0, 0, 0, (byte)'k', .. new byte[8], 7, .. new byte[7]], body);
        Assert.Equal(owned, ((Call)FrameCodec.Read(FrameKind.Call, body)).Extras);
        byte[] keyless = FrameCodecGoldenTests.Encode(plain with { Extras = owned with { IdempotencyKey = null } });
        Assert.Throws<InvalidFrameException>(() => FrameCodec.Read(FrameKind.Call, keyless));
    }

    [Fact]
    public void Read_PollOfTheTransactionMethod_IsInvalid() => Queries.Where(call => call.Poll is not null).Seeded().Sample(call =>
    {
        byte[] body = FrameCodecGoldenTests.Encode(call with { Method = TransactionPart.Tag, Arguments = default });

        InvalidFrameException e = Assert.Throws<InvalidFrameException>(() => FrameCodec.Read(FrameKind.Call, body));

        Assert.Contains("a poll must be", e.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Read_FrameCutAtEveryByte_IsInvalid()
    {
        foreach (Frame frame in SampleFrames.All)
        {
            byte[] bytes = FrameCodecGoldenTests.Encode(frame);
            for (int length = 0; length < bytes.Length; length++)
            {
                Assert.Throws<InvalidFrameException>(() => FrameCodec.Read(frame.Kind, bytes.AsSpan(0, length)));
            }

            Assert.Throws<InvalidFrameException>(() => FrameCodec.Read(frame.Kind, [.. bytes, 0]));
        }
    }

    [Fact]
    public void Read_RandomBytes_NothingButInvalidFrameExceptionAndLittleMemory() =>
        Gen.Select(Gen.Int[0, 80], Gen.Byte.Array[0, 300])
            .Seeded().Sample((kind, body) => ReadBounded((FrameKind)kind, body), iter: Tier.Pick(quick: 1_000, full: 10_000));

    [Fact]
    public void Read_FramesWithChangedBytes_NothingButInvalidFrameExceptionAndLittleMemory() =>
        Gen.Select(Frames, Gen.Select(Gen.Int[0, int.MaxValue], Gen.OneOf(Gen.Byte, Gen.Const((byte)0xFF))).Array[1, 6]).Seeded().Sample(
            (frame, changes) =>
            {
                byte[] body = FrameCodecGoldenTests.Encode(frame);
                foreach ((int at, byte value) in changes)
                {
                    body[at % body.Length] = value;
                }

                ReadBounded(frame.Kind, body);
            },
            iter: Tier.Pick(quick: 1_000, full: 10_000));

    [Theory]
    [InlineData(FrameLimits.MaxNodes, 2 * sizeof(uint))]
    [InlineData(int.MaxValue, 2 * sizeof(uint))]
    [InlineData(-1, 2 * sizeof(uint))]
    public void Read_RoutesAnnouncingMoreNodesThanThereAre_RefusedBeforeAllocation(int count, int minItemBytes)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(buffer);
        writer.Int64(1);
        writer.Int64(1);
        writer.Int32(count);
        writer.Int64(0);
        byte[] body = buffer.WrittenSpan.ToArray();

        InvalidFrameException e = Assert.Throws<InvalidFrameException>(() => FrameCodec.Read(FrameKind.Routes, body));

        Assert.Contains($"{(uint)count} items of at least {minItemBytes} bytes announced, 8 bytes remain", e.Message, StringComparison.Ordinal);
        ReadBounded(FrameKind.Routes, body);
    }

    [Fact]
    public void Shorten_AnyText_FitsAndIsAPrefix() => Gen.Select(Text, Gen.Int[3, 40]).Seeded().Sample((text, max) =>
    {
        string shortened = FrameLimits.Shorten(text, max);

        Assert.InRange(Encoding.UTF8.GetByteCount(shortened), 0, max);
        Assert.True(shortened == text || (shortened.EndsWith('…') && text.StartsWith(shortened[..^1], StringComparison.Ordinal)));
    });

    [Fact]
    public void Write_MessageOverTheLimit_IsShortenedAndStaysReadable()
    {
        var result = new CallResult(1, CallStatus.Failed, Outcome.Refused, 1, new string('t', 2000), new string('ü', 20_000), default);

        var read = Assert.IsType<CallResult>(FrameCodec.Read(FrameKind.CallResult, FrameCodecGoldenTests.Encode(result)));

        Assert.Equal((FrameLimits.MaxCodeBytes, FrameLimits.MaxMessageBytes - 1), (Encoding.UTF8.GetByteCount(read.Code), Encoding.UTF8.GetByteCount(read.Message)));
    }

    // What a body may cost is a small multiple of its own length, whatever it announces: 64 bytes of objects per byte are generous.
    private static void ReadBounded(FrameKind kind, byte[] body)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            FrameCodec.Read(kind, body);
        }
        catch (InvalidFrameException e)
        {
            Assert.NotEmpty(e.Message);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 32_000 + (64L * body.Length));
    }
}
