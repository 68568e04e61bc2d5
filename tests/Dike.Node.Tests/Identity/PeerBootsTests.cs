using Dike.Node.Identity;
using Dike.Node.Tests.Running;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Identity;

/// <summary>Boots of other nodes are remembered across restarts of this one.</summary>
public sealed class PeerBootsTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly DataDirectory _open;

    public PeerBootsTests() => _open = DataDirectory.Open(_directory.Path);

    [Fact]
    public void Refuse_LowerBootThanSeenBeforeTheRestart_Refused()
    {
        var boots = new PeerBoots(_open);
        Assert.Null(Refuse(boots, 5));
        Assert.Null(Refuse(boots, 5));

        var again = new PeerBoots(_open);

        Assert.Contains("old copy", Refuse(again, 4), StringComparison.Ordinal);
        Assert.Null(again.Refuse("b", 3, 1, 1, again.Moment, []));
    }

    /// <summary>A copy counts its starts on, so its boot reaches and passes the highest one seen: it must not count even then.</summary>
    [Fact]
    public void Refuse_OldCopyStartedAgainAndAgain_BarredForGoodAlsoAfterARestartOfTheObserver()
    {
        var boots = new PeerBoots(_open);
        Assert.Null(Refuse(boots, 7));
        Assert.NotNull(Refuse(boots, 6));

        Assert.Contains("barred for good", Refuse(boots, 7, startId: 17), StringComparison.Ordinal);
        Assert.Contains("barred for good", Refuse(new PeerBoots(_open), 8), StringComparison.Ordinal);
    }

    [Fact]
    public void Refuse_AfterACopyWasFenced_StillAdmitsTheOriginal()
    {
        var boots = new PeerBoots(_open);
        Assert.Null(Refuse(boots, 7));
        Assert.NotNull(Refuse(boots, 7, startId: 17));

        Assert.Null(Refuse(boots, 7));
        Assert.Null(boots.Refuse("b", 2, 9, 9, boots.Moment, [8, 7]));
        Assert.NotNull(Refuse(new PeerBoots(_open), 99));
    }

    /// <summary>The copy was made during the start before the last one that was seen, so its next start has the number of that one.</summary>
    [Fact]
    public void Refuse_SameBootAsAnotherStart_BarredForGoodAlsoAfterARestartOfTheObserver()
    {
        Assert.Null(Refuse(new PeerBoots(_open), 5, startId: 11));
        var boots = new PeerBoots(_open);
        Assert.Null(Refuse(boots, 5, startId: 11));

        Assert.Contains("old copy", Refuse(boots, 5, startId: 12), StringComparison.Ordinal);

        Assert.Contains("barred for good", Refuse(new PeerBoots(_open), 6, startId: 13), StringComparison.Ordinal);
    }

    /// <summary>Cut off from this node it was started again and again, as supervisors do, and has more starts by now than the original had.</summary>
    [Theory]
    [InlineData(8, new ulong[] { 17, 16, 5 }, false)]
    [InlineData(8, new ulong[] { 7, 6, 5 }, true)]
    [InlineData(9, new ulong[] { 18, 17, 16, 5 }, false)]
    [InlineData(9, new ulong[] { 8, 7, 6, 5 }, true)]
    [InlineData(9, new ulong[] { 18 }, true)]
    public void Refuse_OldCopyWithMoreStartsThanTheOriginal_IsKnownByTheirIds(ulong boot, ulong[] earlier, bool isLetIn)
    {
        var boots = new PeerBoots(_open);
        Assert.Null(Refuse(boots, 7));

        string? refusal = boots.Refuse("b", 2, boot, 99, boots.Moment, [.. earlier]);

        Assert.Equal(isLetIn, refusal is null);
        Assert.Equal(isLetIn, Refuse(new PeerBoots(_open), 20) is null);
    }

    /// <summary>Two starts of one number are proof however old the connection is; whichever was seen first may be the copy's.</summary>
    [Fact]
    public void Refuse_SameBootAsAnotherStartOnAnOlderConnection_Barred()
    {
        var boots = new PeerBoots(_open);
        long before = boots.Moment;
        Assert.Null(Refuse(boots, 5, startId: 11));

        Assert.Contains("old copy", boots.Refuse("b", 2, 5, 12, before, []), StringComparison.Ordinal);
    }

    [Fact]
    public void Refuse_LateHelloOfTheBootBeforeARestart_RefusedButNotBarred()
    {
        var boots = new PeerBoots(_open);
        Assert.Null(Refuse(boots, 5));
        long before = boots.Moment;
        Assert.Null(Refuse(boots, 6));

        Assert.Contains("restarted", boots.Refuse("b", 2, 5, 5, before, []), StringComparison.Ordinal);

        Assert.Null(Refuse(boots, 6));
        Assert.Null(Refuse(boots, 7));
    }

    /// <summary>Builds of these formats did not understand greetings with a start id: whoever they saw at start 5 says 6 or more now.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Constructor_DocumentWithoutStartIds_KeepsItsBootsAndBarsNobody(byte format)
    {
        byte[] document = [format, 1, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0];
        _open.WriteDocument(PeerBoots.DocumentName, format == 1 ? document : [.. document, 0]);

        Assert.Null(Refuse(new PeerBoots(_open), 6));

        _open.WriteDocument(PeerBoots.DocumentName, format == 1 ? document : [.. document, 0]);
        Assert.NotNull(Refuse(new PeerBoots(_open), 5));
    }

    [Fact]
    public void Constructor_DocumentOfALaterFormat_Refused()
    {
        _open.WriteDocument(PeerBoots.DocumentName, [4, 0, 0, 0, 0]);

        Assert.Contains("format 4", Assert.Throws<InvalidFrameException>(() => new PeerBoots(_open)).Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _open.Dispose();
        _directory.Dispose();
    }

    private static string? Refuse(PeerBoots boots, ulong boot) => Refuse(boots, boot, startId: boot);

    private static string? Refuse(PeerBoots boots, ulong boot, ulong startId) => boots.Refuse("b", 2, boot, startId, boots.Moment, []);
}
