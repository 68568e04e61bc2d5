using System.Buffers.Binary;
using Dike.Node.Network;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Tests.Security;

/// <summary>Whatever bytes arrive, a decoder returns or throws <see cref="InvalidFrameException"/>, and allocates in proportion to them.</summary>
public sealed class DecoderPropertyTests
{
    private static readonly int Seeds = Tier.Pick(1000, 20_000);

    private static readonly int[] Extremes = [0, 1, -1, 4096, 1 << 20, int.MaxValue, int.MinValue];

    public static TheoryData<string> FrameKinds => [.. Enum.GetNames<FrameKind>()];

    public static TheoryData<string> PeerMessages =>
        [.. Enum.GetNames<MessageKind>(), "HashReport", "OfferSnapshot", "SnapshotBlockAsked", "SnapshotBlocks", "SnapshotGone"];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(FrameKinds))]
    [InlineData("Hello", "1")]
    [InlineData("FoundingAnswer", "Roster")]
    public void Frame_Mutated_IsReadOrRefused(string name, string variant = "")
    {
        FrameKind kind = Enum.Parse<FrameKind>(name);
        string folder = kind < FrameKind.PeerMessages ? "../Dike.Tests/Wire" : "Network/Golden";
        Check(GoldenFile.Read($"{folder}/{name}{variant}.hex"), body => kind switch
        {
            < FrameKind.PeerMessages => FrameCodec.Read(kind, body),
            FrameKind.FoundingProbe => FoundingProbe.Read(body),
            FrameKind.FoundingAnswer => FoundingAnswer.Read(body),
            FrameKind.MapExchange => MapExchange.Read(body),
            _ => PeerFrames.Read(0, 1, kind, body),
        });
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(PeerMessages))]
    public void PeerMessage_Mutated_IsReadOrRefused(string name)
    {
        byte[] envelope = GoldenFile.Read("Network/Golden/PeerMessages.hex")[..^GoldenFile.Read("Wire/Prepare.hex").Length];
        Check([.. envelope, .. GoldenFile.Read($"Wire/{name}.hex")], body => PeerEnvelope.ReadAll(body));
    }

    [SlowFact]
    public void TransactionMessage_MutatedAsEachKind_IsReadOrRefused()
    {
        var part = new TransactionPart(new("ring", "machine", "key"), [new(1, "key", new byte[8])]);
        byte[] begin = new BeginTransaction([part, part]).Encode().ToArray();
        Assert.IsType<BeginTransaction>(SystemCommands.Decode(begin));
        foreach (SystemCommandKind kind in Enum.GetValues<SystemCommandKind>())
        {
            CheckMutations([(byte)kind, .. begin[1..]], body => SystemCommands.Decode(body));
        }
    }

    [Fact]
    public void HeadersAndPieces_Mutated_AreJoinedOrRefused() => Check([2, 0, 0, 0, 4, 0, 1, 0, 2, 0, 0, 0, 4, 0, 2, 0], headers =>
    {
        var joiner = new FrameJoiner(FrameHeader.MinMaxFrameBytes);
        foreach (byte[] bytes in headers.Chunk(FrameHeader.Size).Where(chunk => chunk.Length == FrameHeader.Size))
        {
            FrameHeader header = FrameHeader.Read(bytes, FrameHeader.MinMaxFrameBytes);
            joiner.Add(header, new byte[header.BodyBytes]);
            Assert.InRange(joiner.Body.Length, 0, FrameHeader.MinMaxFrameBytes);
        }

        return joiner;
    });

    private static void Check(byte[] valid, Func<byte[], object> decode)
    {
        Assert.NotNull(decode(valid));
        CheckMutations(valid, decode);
    }

    private static void CheckMutations(byte[] original, Func<byte[], object> decode)
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            byte[] body = Mutate(original, new Random(seed));
            long before = GC.GetAllocatedBytesForCurrentThread();
            Exception? error = Record.Exception(() => decode(body));
            long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            if (error is not (null or InvalidFrameException) || allocated > (64 << 10) + (64 * body.Length))
            {
                Assert.Fail($"Seed {seed}: {Convert.ToHexString(body)} allocated {allocated} bytes. {error}");
            }
        }
    }

    private static byte[] Mutate(byte[] original, Random random)
    {
        byte[] bytes = [.. original];
        for (int left = random.Next(1, 4); left > 0 && bytes.Length > 0; left--)
        {
            int at = random.Next(bytes.Length);
            switch (random.Next(5))
            {
                case 0:
                    bytes = [.. bytes[..at], .. bytes[random.Next(bytes.Length + 1)..]];
                    break;
                case 1:
                    random.NextBytes(bytes.AsSpan(at));
                    break;
                case 2 when at + sizeof(int) <= bytes.Length:
                    BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(at), Extremes[random.Next(Extremes.Length)]);
                    break;
                default:
                    bytes[at] ^= (byte)(1 << random.Next(8));
                    break;
            }
        }

        return bytes;
    }
}
