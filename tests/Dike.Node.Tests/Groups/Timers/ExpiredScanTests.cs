using Dike.Client;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Timers;

[StateMachine(ExpireAfter = "30m"), StateIndex("ByUser", nameof(_user))]
public sealed partial class VisitorBadge
{
    private long _user;

    [Command(Creates = true)]
    public void Issue(long user) => _user = user;

    [Query]
    public long User() => _user;
}

/// <summary>Scans of a partition in which many expired keys come before the one that lives, and no timer has run.</summary>
public sealed class ExpiredScanTests
{
    private const int Expired = 3 * Scans.PageKeys;
    private static readonly IndexRange Everyone = new("ByUser", "_user:Int64", [], [0xFF, 0xFF], IsDescending: false);
    private readonly AppliedMachine<VisitorBadge> _badges = new();

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Pages_ListOnlyTheLiveKey(bool listsValues, bool skipsRejected)
    {
        Fill(Expired);
        Scan scan = new Scan(listsValues ? ScanKind.Values : ScanKind.Keys).Limited(Scan.MostKeys, skipsRejected);
        var keys = new List<string>();

        for (string? after = ""; after is not null;)
        {
            var page = new ScanPage<string>(Run(scan with { After = after }).Value.Span, scan.Kind, (key, _) => key);
            keys.AddRange(page.Items.Select(item => item.Key));
            after = page.GoesOnAfter;
        }

        Assert.Equal(["live"], keys);
    }

    [Fact]
    public void CountsAndIndexes_HaveOnlyTheLiveKey()
    {
        Fill(expired: 3);

        Assert.Equal(4, _badges.AppliedRing.States.Count);
        Assert.Equal(1, BitConverter.ToInt64(Run(new Scan(ScanKind.Count)).Value.Span));
        Assert.Equal(1, BitConverter.ToInt64(Run(new Scan(ScanKind.IndexCount) { Index = Everyone }).Value.Span));
        foreach (ScanKind kind in (ScanKind[])[ScanKind.IndexKeys, ScanKind.IndexValues])
        {
            var page = new WireReader(Run(new Scan(kind) { Index = Everyone }).Value.Span);
            Assert.True(page.Bool());
            Assert.Equal("live", IndexEncoding.KeyOf(page.Bytes(int.MaxValue)));
        }
    }

    [Fact]
    public void OffsetsCountsAndDistinctValues_PassExpiredKeys()
    {
        Fill(expired: 3);
        IndexRange all = Everyone with { Selection = new IndexSelection([], 0) { Skip = 2, Counts = true } };
        var scan = new Scan(ScanKind.SelectKeys) { Index = all };

        var page = new IndexAnswer<string>(Run(scan).Value, scan, (key, _) => key);
        var values = new WireReader(Run(new Scan(ScanKind.SelectDistinct) { Index = all }).Value.Span);

        Assert.Equal((1, "live", 1), (page.Skipped.Count, IndexEncoding.KeyOf(page.Skipped.Last), page.Total.Count));
        Assert.True(values.Bool());
        values.Span();
        Assert.Equal((2, 1, false), (BitConverter.ToInt64(values.Span()), values.Int64(), values.Bool()));
    }

    [SlowFact]
    public void TooManyExpiredKeys_MakeTheClientRepeatACount_AndEndAPageWithoutAKey()
    {
        Fill(KeyExpiry.MostPerScan + 1);
        Assert.Equal(CallStatus.NoQuorum, Answer.Of(default, Run(new Scan(ScanKind.Count))).Status);
        var page = new ScanPage<string>(Run(new Scan(ScanKind.Keys)).Value.Span, ScanKind.Keys, (key, _) => key);
        Assert.Empty(page.Items);
        Assert.StartsWith("gone ", page.GoesOnAfter, StringComparison.Ordinal);

        _badges.Fire(most: 1);

        Assert.Equal(1, BitConverter.ToInt64(Run(new Scan(ScanKind.Count)).Value.Span));
    }

    private void Fill(int expired)
    {
        foreach (int[] chunk in Enumerable.Range(0, expired).Chunk(64))
        {
            _badges.Transact([.. chunk.Select(number => ("Issue", 1L, $"gone {number}"))]);
        }

        _badges.Now += TimeSpan.FromDays(1);
        _badges.Command("Issue", 2, "live");
        while (_badges.AppliedRing.States.Indexes!.BuildSlice())
        {
        }
    }

    private StoredResult Run(Scan scan)
    {
        Call call = Calls.Query(AppliedMachine<VisitorBadge>.TagOf("User")) with { Scan = scan };
        long now = _badges.Now.UtcTicks;
        return scan.Index is null ? Scans.Run(call, scan, _badges.AppliedRing, now) : IndexReads.Run(call, scan, _badges.AppliedRing, now);
    }
}
