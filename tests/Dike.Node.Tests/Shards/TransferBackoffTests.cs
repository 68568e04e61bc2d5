using Dike.Node.Directory;
using Dike.Node.Shards.Scaling;

namespace Dike.Node.Tests.Shards;

public sealed class TransferBackoffTests
{
    private static readonly GroupPlacement Placement = new(7) { Configuration = 1, Desired = ["a", "b", "c"] };

    private readonly TransferBackoff _backoff = new(pauseMs: 10);
    private long _nowMs;

    [Fact]
    public void AttemptsInARow_DoubleThePause_UpToALimit() =>
        Assert.Equal([10, 20, 40, 80, 160, 320, 640, 640], Enumerable.Range(0, 8).Select(_ => AttemptAndWait()));

    [Fact]
    public void AttemptAfterAQuietTime_StartsAtTheFirstPause()
    {
        AttemptAndWait();
        _nowMs += 11;

        Assert.Equal(10, AttemptAndWait());
    }

    [Theory]
    [InlineData(1u, "a", false)]
    [InlineData(2u, "a", true)]
    [InlineData(1u, "b", true)]
    public void Pause_EndsWithItsPlacement(uint configuration, string preferred, bool ends)
    {
        _backoff.NoteAttempt(Placement, _nowMs);

        _backoff.Follow(Placement with { Configuration = configuration, Desired = [preferred] });

        Assert.Equal(ends, _backoff.Allows(Placement.Group, _nowMs));
    }

    private long AttemptAndWait()
    {
        long startMs = _nowMs;
        _backoff.NoteAttempt(Placement, _nowMs);
        while (!_backoff.Allows(Placement.Group, _nowMs))
        {
            _nowMs++;
        }

        return _nowMs - startMs;
    }
}
