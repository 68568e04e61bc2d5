using Dike.Wire;

namespace Dike.Tests.Wire;

public sealed class NegotiationTests
{
    [Theory]
    [InlineData(1, "", 1)]
    [InlineData(1, "#dike protocol=2\n", 2)]
    [InlineData(2, "#dike protocol=99\n", (int)Protocols.Newest)]
    [InlineData(98, "#dike protocol=99\n", null)]
    [InlineData(2, "#dike protocol=1\n", null)]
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

    private static Hello ReadHello(string text) =>
        (Hello)FrameCodec.Read(FrameKind.Hello, FrameCodecGoldenTests.Encode((Hello)SampleFrames.Of(FrameKind.Hello) with { Contracts = text }));
}
