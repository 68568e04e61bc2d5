using System.Globalization;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Outbox;

/// <summary>The bytes and hashes of stored items. They were computed without the codec, and must never change.</summary>
public sealed class OutboxCodecTests
{
    private static readonly Dictionary<string, Case> Cases = new(StringComparer.Ordinal)
    {
        ["message"] = new(
            Item(WorkKind.Message) with { PeerRing = "r", PeerKey = "p", SignatureId = 8, IdOrigin = new IdSecret(11) },
            "0c00000000000000000b0000000000000001010000006b020000000100000003"
            + "040000000000000005000000000000000100000072010000007006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff08000000000000000000",
            "54bc839c095568874d9040eede7ff538"),
        ["effect"] = new(
            Item(WorkKind.Effect) with { Control = EffectControl.None with { Attempts = 2 }, Stop = EffectStop.Retries },
            "1410000000000000020000000000000000000000000b0102010000006b020000000100000003"
            + "04000000000000000500000000000000000000000000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000",
            "823bc2a8ec7c05cb378b301682e96811"),
        ["received"] = new(
            Item(WorkKind.Received) with { PeerRing = "r", PeerKey = "p", Chain = new MessageChain(1, 2, 3, HasLooped: true) },
            "83010000006b020000000100000003"
            + "040000000000000005000000000000000100000072010000007006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000"
            + "010000000000000002000000000000000300000001",
            "657a818bfbc289fc0fbfbcecbf1faf0e"),
        ["result"] = new(
            Item(WorkKind.Result) with { Refusals = new CommandRefusals(["c"]) },
            "150100000001000000630004010000006b020000000100000003"
            + "04000000000000000500000000000000000000000000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000",
            "b49692cc5ec5fa865dd31b65ace862dc"),
        ["wait"] = new(
            Item(WorkKind.Wait) with { Arguments = default, PeerRing = "r", Ask = new AskNote(Guid.AllBitsSet, "m", "c", 2) },
            "48010000006b0200000000000000"
            + "0400000000000000050000000000000001000000720000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000"
            + "ffffffffffffffffffffffffffffffff010000006d0100000063020000000000000000000000000000000000000000",
            "baf681cf03a03f271851fed80d2b8e48"),
        ["failed timer"] = new(
            Item(WorkKind.FailedTimer) with { Failure = "f" },
            "03010000006b020000000100000003"
            + "04000000000000000500000000000000000000000000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff000000000000000000010100000066",
            "f42a867305a7184213e1059579b82336"),
        ["failed timer with its due time"] = new(
            Item(WorkKind.FailedTimer) with { TimerDue = 9, Refusals = new CommandRefusals(["c"]) },
            "150100000001000000630009010000006b020000000100000003"
            + "04000000000000000500000000000000000000000000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000"
            + "0900000000000000",
            "1f9b581404525dfb693fbfab5282da97"),
        ["parked event"] = new(
            Item(WorkKind.ParkedEvent) with { PeerRing = "r", PeerKey = "p", Time = 10, Failure = "f" },
            "06010000006b020000000100000003"
            + "040000000000000005000000000000000100000072010000007006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff0a0000000000000000010100000066",
            "29a2b10207ba079c2e59ea4a74824fba"),
        ["event"] = new(
            Item(WorkKind.Event),
            "06010000006b020000000100000003"
            + "04000000000000000500000000000000000000000000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000",
            "d3d3f6c1dfa9008b57cda661b7bde346"),
        ["cancellation"] = new(
            Item(WorkKind.Cancellation),
            "05010000006b020000000100000003"
            + "04000000000000000500000000000000000000000000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000",
            "9a07ddc2090ce59a9cf8e3c22e35137d"),
        ["effect cancellation"] = new(
            Item(WorkKind.EffectCancellation) with { Arguments = default },
            "07010000006b0200000000000000"
            + "04000000000000000500000000000000000000000000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000",
            "01c4352e9d0a6eb080e45870b53725c2"),
        ["effect stop"] = new(
            Item(WorkKind.EffectStop) with { Arguments = default, Stop = EffectStop.Attempt },
            "0b020a010000006b0200000000000000"
            + "04000000000000000500000000000000000000000000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000",
            "ac84a41bf45dbbeb51ce81950f7dd6ab"),
        ["erasure"] = new(
            Item(WorkKind.Erasure) with { Arguments = new byte[] { 1, 2, 3, 4, 5, 6, 7, 8 } },
            "07010000006b02000000080000000102030405060708"
            + "04000000000000000500000000000000000000000000000006000000000000000700000000000000"
            + "ffffffffffffffffffffffffffffffff00000000000000000000",
            "6c3a5a56cb6f3e6faaf35cfea8f4b16a"),
    };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Item_HasItsBytesAndItsHash(string name)
    {
        (OutboxItem item, string bytes, string hash) = Cases[name];

        UInt128 computed = StateHash.Of(Encode(item, isWhole: false), SnapshotSection.Outbox);

        Assert.Equal(bytes, Convert.ToHexStringLower(Encode(item)));
        Assert.Equal(hash, computed.ToString("x32", CultureInfo.InvariantCulture));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Bytes_AreReadAsTheirKind(string name)
    {
        (OutboxItem item, string bytes, _) = Cases[name];

        OutboxItem read = Payloads.Decode(Convert.FromHexString(bytes), OutboxCodec.Read);

        Assert.Equal(item with { Arguments = default, Refusals = null }, read with { Arguments = default, Refusals = null });
        Assert.Equal(bytes, Convert.ToHexStringLower(Encode(read)));
    }

    [Fact]
    public void EveryKind_HasACase() => Assert.Equal(Enum.GetValues<WorkKind>(), Cases.Values.Select(one => one.Item.Kind).Distinct().Order());

    [Fact]
    public void ItemThatWouldBeReadAsAnotherKind_IsNotWritten() => Assert.Throws<InvariantViolatedException>(() => Encode(Item(WorkKind.Received)));

    [Fact]
    public void UnknownKind_IsRefused()
    {
        byte[] bytes = [13, .. Encode(Item(WorkKind.Effect))[1..]];

        InvalidFrameException refusal = Assert.Throws<InvalidFrameException>(() => Payloads.Decode(bytes, OutboxCodec.Read));

        Assert.Contains("unknown kind 13", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void MessagesWithoutTheirSendersRing_AreRefused()
    {
        ReadOnlyMemory<byte> delivery = new Delivery(SystemCommandKind.Messages, 1, 7, "", []).Encode();

        Assert.Throws<InvalidFrameException>(() => SystemCommands.Decode(delivery.Span));
    }

    [Fact]
    public void Votes_KeepTheirStatusAndCode()
    {
        StoredResult[] results =
        [
            StoredResult.Done(Slot.First, default),
            VoteCodec.YesIfClaimed(Slot.First, default),
            VoteCodec.StartAgain(Slot.First),
            StoredResult.Rejected(Slot.First, "unique-gains", "A handler may choose any code."),
        ];

        Assert.Equal([Vote.Yes, Vote.YesIfClaimed, Vote.StartAgain, Vote.No], results.Select(VoteCodec.Read));
        Assert.Equal((CallStatus.Done, "unique-gains"), (results[1].Status, results[1].Code));
        Assert.Equal((CallStatus.Aborted, "unique-gains"), (results[2].Status, results[2].Code));
    }

    private static OutboxItem Item(WorkKind kind) =>
        new(kind, "k", 2, new byte[] { 3 }) { Sequence = 4, Since = 5, Source = (6, 7), EffectId = Guid.AllBitsSet };

    private static byte[] Encode(OutboxItem item, bool isWhole = true) =>
        Payloads.Encode(writer => OutboxCodec.Write(writer, item, isWhole)).ToArray();

    private sealed record Case(OutboxItem Item, string Bytes, string Hash);
}
