using System.IO.Hashing;
using Dike.Node.Replicated;
using Dike.Wire;
using CallId = (string Key, uint Method, ulong Arguments);

namespace Dike.Node.Groups.Timers;

/// <summary>
/// Chooses one round of timers below <see cref="FeatureLevels.KeptTimers"/>, where apply drops dead letters at the caps of
/// <see cref="FailedTimerRules"/>. A timer whose failure would do that stays pending, with the later ones of its key. Not replicated.
/// </summary>
internal sealed class TimerHold
{
    /// <summary>The room that stays free for the first failures of other commands.</summary>
    private const int ReserveBytes = 1 << 20;

    /// <summary>Commands that have not failed run even without room, because a group may have reached the cap under release 0.5.</summary>
    private const int LeastRoundBytes = 64 << 10;

    private readonly AppliedRing _applier;
    private readonly HashSet<uint> _failedMethods = [];
    private readonly Dictionary<CallId, int> _letters = [];
    private readonly HashSet<string> _heldKeys = new(StringComparer.Ordinal);
    private readonly long _room;
    private long _chosenBytes;

    public TimerHold(AppliedRing applier)
    {
        _applier = applier;
        OutboxTable outbox = applier.Outbox;
        _room = FailedTimerRules.MaxBytes - outbox.DeadLetters.TimerBytes - outbox.Inbox.TimerBytes;
        if (_room == FailedTimerRules.MaxBytes)
        {
            return;
        }

        foreach (OutboxItem letter in outbox.DeadLetters.All.Concat(outbox.Inbox.All).Where(item => item.Kind == WorkKind.FailedTimer))
        {
            _failedMethods.Add(letter.Method);
            _letters[IdOf(letter)] = _letters.GetValueOrDefault(IdOf(letter)) + 1;
        }
    }

    /// <summary>How many timers <see cref="Choose"/> has passed over.</summary>
    public int Held { get; private set; }

    /// <summary>The first of those, or null.</summary>
    public PendingTimer? FirstHeld { get; private set; }

    /// <summary>The due timers that may run now, in their order.</summary>
    public IEnumerable<PendingTimer> Choose(IEnumerable<PendingTimer> due)
    {
        foreach (PendingTimer timer in due)
        {
            long bytes = new OutboxItem(WorkKind.FailedTimer, timer.Key, timer.Method, timer.Arguments).Bytes;
            if (_heldKeys.Contains(timer.Key) || CouldDropLetter(timer, bytes))
            {
                _heldKeys.Add(timer.Key);
                FirstHeld ??= timer;
                Held++;
                continue;
            }

            if (_chosenBytes > 0 && _chosenBytes + bytes > Math.Max(_room / 2, LeastRoundBytes))
            {
                yield break;
            }

            _chosenBytes += bytes;
            _letters[IdOf(timer)] = _letters.GetValueOrDefault(IdOf(timer)) + 1;
            yield return timer;
        }
    }

    private static CallId IdOf(HeldCommand call) => (call.Key, call.Method, XxHash3.HashToUInt64(call.Arguments.Span));

    private bool CouldDropLetter(PendingTimer timer, long bytes)
    {
        if (_failedMethods.Contains(timer.Method) && _chosenBytes + bytes > _room - ReserveBytes)
        {
            return true;
        }

        return !TimerRunner.Repeats(timer, _applier) && _letters.GetValueOrDefault(IdOf(timer)) >= FailedTimerRules.MaxOfOneCall;
    }
}
