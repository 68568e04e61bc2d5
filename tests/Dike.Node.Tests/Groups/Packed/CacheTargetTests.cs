using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Packed;

public sealed class CacheTargetTests
{
    /// <summary>Room for about 20 machines.</summary>
    private const int LeastBytes = 4_000;

    private const int Keys = 200;

    private readonly MachineType<Fragile> _type = new();
    private readonly GroupHarness _group;
    private readonly Caller _caller;
    private TimeSpan _now;
    private TimeSpan _importTime;

    public CacheTargetTests()
    {
        _group = new GroupHarness(1, options: new GroupOptions { ClusterLevel = () => FeatureLevels.Records }, machine: _type);
        _caller = _group.NewCaller();
        _type.Cache.Reset(CacheLimits.DefaultKeys, long.MaxValue, LeastBytes);

        // An import lies between two looks at the clock.
        _type.Cache.Clock = () => _now += _importTime;
    }

    private StateTable States => _group.Leader!.Core.AppliedRing.States;

    [Fact]
    public void KeysThatAreWrittenOnce_StayPacked_AndTheBusyKeyLive()
    {
        _importTime = TimeSpan.FromMilliseconds(1);
        Add("busy");
        object busy = States.Find("busy")!;
        for (int key = 0; key < Keys; key++)
        {
            Add($"key{key}");
            Add("busy");
        }

        Assert.InRange(States.Live.Count, CacheLimits.LeastKeys, 25);
        Assert.Same(busy, States.Find("busy"));
        Assert.Equal(0, States.ImportedBytes);
    }

    [Fact]
    public void CheapImports_EarnNoRoom()
    {
        _importTime = TimeSpan.FromMicroseconds(2);

        Visit(rounds: 3, pause: TimeSpan.FromMilliseconds(1));

        Assert.InRange(States.Live.Count, CacheLimits.LeastKeys, 25);
    }

    [Fact]
    public void CostlyImports_EarnRoomForAllKeysInUse_WhichGoesAgainWithoutThem()
    {
        _importTime = TimeSpan.FromMicroseconds(100);
        Visit(rounds: 3, pause: TimeSpan.Zero);
        long imported = States.ImportedBytes;
        Visit(rounds: 1, pause: TimeSpan.Zero);
        Assert.Equal((Keys, imported), (States.Live.Count, States.ImportedBytes));

        _now += TimeSpan.FromMinutes(5);
        for (int call = 0; call < 300; call++)
        {
            Add("key0");
        }

        Assert.InRange(States.Live.Count, CacheLimits.LeastKeys, 25);
    }

    [Fact]
    public void ShortPause_KeepsMostOfTheRoom()
    {
        _importTime = TimeSpan.FromMicroseconds(100);
        Visit(rounds: 4, pause: TimeSpan.Zero);

        _now += TimeSpan.FromSeconds(50);
        for (int call = 0; call < 300; call++)
        {
            Add("key0");
        }

        Assert.InRange(States.Live.Count, Keys * 3 / 4, Keys);
    }

    [Fact]
    public void ConfiguredBytes_AreFilled()
    {
        _type.Cache.Reset(CacheLimits.DefaultKeys, bytes: 1 << 20);

        Visit(rounds: 1, pause: TimeSpan.Zero);

        Assert.Equal(Keys, States.Live.Count);
    }

    [Fact]
    public void KeysThatCannotBeEvicted_DoNotDisplaceTheBusyOnes()
    {
        for (int key = 0; key < Keys; key++)
        {
            Add($"stuck{key}", Fragile.Refused);
        }

        string[] busy = [.. Enumerable.Range(0, 10).Select(key => $"busy{key}")];
        for (int round = 0; round < 3; round++)
        {
            Array.ForEach(busy, key => Add(key));
        }

        long imported = States.ImportedBytes;
        Array.ForEach(busy, key => Add(key));

        Assert.Equal(imported, States.ImportedBytes);
    }

    private void Visit(int rounds, TimeSpan pause)
    {
        for (int call = 0; call < rounds * Keys; call++)
        {
            _now += pause;
            Add($"key{call % Keys}");
        }
    }

    private void Add(string key, long amount = 0)
    {
        Call call = _caller.Command(_type.Contract.Methods.Single(method => !method.IsQuery).Tag, amount, key);
        _group.CallLeader(call with { Machine = nameof(Fragile) });
    }
}
