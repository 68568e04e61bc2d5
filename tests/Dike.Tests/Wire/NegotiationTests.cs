using Dike.Wire;

namespace Dike.Tests.Wire;

public sealed class NegotiationTests
{
    [Theory]
    [InlineData(1, "", null)]
    [InlineData(1, "#dike protocol=5\n", null)]
    [InlineData(1, "#dike protocol=6 level=7\n", 6)]
    [InlineData(6, "#dike protocol=6 level=8\n", 6)]
    [InlineData(2, "#dike protocol=99\n", (int)Protocols.Newest)]
    [InlineData(98, "#dike protocol=99\n", null)]
    public void Choose_OfferedRange_GivesTheNewestCommonVersion(int oldest, string text, int? chosen) =>
        Assert.Equal(chosen, Protocols.Choose(ReadHello(text) with { Protocol = (ushort)oldest }));

    [Fact]
    public void Read_UnknownExtensions_AreSkipped()
    {
        Hello hello = ReadHello("#dike zone=a=b protocol=7 flag  level=5\ncontracts\n");

        Assert.Equal((new HandshakeExtensions(7, 5), "contracts\n"), (hello.Extensions, hello.Contracts));
    }

    [Theory]
    [InlineData("#dike protocol=2", "does not end")]
    [InlineData("#dike protocol=0\n", "'protocol' is not a number")]
    [InlineData("#dike protocol=65536\n", "'protocol' is not a number")]
    [InlineData("#dike level=\n", "'level' is not a number")]
    public void Read_MalformedExtensions_AreInvalid(string text, string reason) =>
        Assert.Contains(reason, Assert.Throws<InvalidFrameException>(() => ReadHello(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Invalid_WelcomeWithAVersionThatWasNotOffered_SaysSo()
    {
        Welcome welcome = (Welcome)SampleFrames.Of(FrameKind.Welcome) with { Extensions = new(99, 1) };

        Assert.Contains("protocol 99 was chosen", welcome.Invalid(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Hello1", 1)]
    [InlineData("Hello2", 2)]
    public void Hello_OfAnOldRelease_IsReadAndToldToUpgrade(string file, int protocol)
    {
        var hello = (Hello)FrameCodec.Read(FrameKind.Hello, Convert.FromHexString(FrameCodecGoldenTests.Golden(file)));

        Assert.Equal(
            $"node 'dike-0' runs Dike 0.4 or earlier (protocol {protocol}), and node 'a' needs protocol 6. Stop all nodes, "
            + "copy their data directories, and start them all with the new Dike. Or first upgrade them one by one to 0.5, and then to 0.6",
            ProtocolRefusal.Of(hello, "a"));
    }

    [Theory]
    [InlineData("protocol 7 is not spoken here; node 'a' speaks protocol 6 to 6")]
    [InlineData("node 'a' belongs to no cluster yet; ask again later")]
    public void Explain_AnotherReason_LeavesIt(string reason)
    {
        Assert.Equal(reason, ProtocolRefusal.Explain(reason, isClient: true));
        Assert.False(ProtocolRefusal.NamesUpgrade(reason));
    }

    /// <summary>Puts the text in the place of the empty string that ends a Hello of release 0.1.</summary>
    private static Hello ReadHello(string text)
    {
        byte[] fields = Convert.FromHexString(FrameCodecGoldenTests.Golden("Hello1"))[..^sizeof(uint)];
        byte[] body = [.. fields, .. Payloads.Encode(writer => writer.String(text)).Span];
        return (Hello)FrameCodec.Read(FrameKind.Hello, body);
    }
}
