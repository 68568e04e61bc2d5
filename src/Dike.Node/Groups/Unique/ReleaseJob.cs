using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Removes claims that no key needs. Their values are free even without that, so a leader tries each release once. The leaders of
/// <c>dike.unique</c> sweep up the rest.
/// </summary>
internal sealed class ReleaseJob(Replica replica, AppliedRing applier) : LeaderJob
{
    private const int MostAtOnce = 1_024;
    private const int FirstSweepMs = 60 * 60 * 1_000;
    private const int SweepEveryMs = 24 * FirstSweepMs;

    private readonly bool _isRegistry = applier.Description.Ring == UniqueContract.Name;
    private UniqueCall? _underWay;
    private long _sweepAtMs = long.MaxValue;
    private string _sweptThrough = "";

    public override bool IsBusy => applier.LostValues is { Count: > 0 };

    public override bool IsWaiting => _isRegistry && replica.IsLeader && applier.States.Count > 0;

    public override bool IsDue(in Moment now) => now.MonotonicMs >= _sweepAtMs && _underWay is null && IsWaiting;

    public override void Follow(in Moment now, GroupOutputs outputs)
    {
        if (applier.Type.HasUniqueRules)
        {
            applier.LostValues = replica.IsLeader ? applier.LostValues ?? [] : null;
        }

        if (_isRegistry)
        {
            _sweepAtMs = !replica.IsLeader ? long.MaxValue : _sweepAtMs < long.MaxValue ? _sweepAtMs : now.MonotonicMs + FirstSweepMs;
        }
    }

    public override bool Advance(in Moment now, GroupOutputs outputs)
    {
        if (_underWay is null && applier.LostValues is { Count: > 0 } lost)
        {
            int count = Math.Min(lost.Count, MostAtOnce);
            _underWay = new ReleaseCall(applier.Description, applier.Contract.Name, [.. lost.Take(count)]);
            lost.RemoveRange(0, count);
            outputs.Calls.Add(_underWay);
        }
        else if (IsDue(now))
        {
            _underWay = new SweepCall(applier.Description, _sweptThrough);
            outputs.Calls.Add(_underWay);
        }

        return false;
    }

    public override void Answered(GroupCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        if (!ReferenceEquals(call, _underWay))
        {
            return;
        }

        _underWay = null;
        if (call is SweepCall && result.Status != CallStatus.Done)
        {
            _sweepAtMs = nowMs + FirstSweepMs;
        }
        else if (call is SweepCall)
        {
            _sweptThrough = result.Message;
            _sweepAtMs = _sweptThrough.Length == 0 ? nowMs + SweepEveryMs : nowMs;
        }
    }
}
