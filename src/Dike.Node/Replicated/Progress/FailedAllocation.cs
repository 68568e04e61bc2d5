using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Lets a client's command be rolled back after it has asked for more memory at once than this process can give. That is never its result,
/// because another replica may have the memory. But the state stays sound, so the members can reject the slot without a restart.
/// Owned by the <see cref="LogProgress"/>.
/// </summary>
internal sealed class FailedAllocation
{
    private bool _isWatching;
    private Exception? _failure;

    /// <summary>The last slot that has expired a key. No rollback takes that back.</summary>
    public Slot LastExpiry { get; set; }

    /// <summary>The entry has changed nothing so far that a skip of its slot would not change too.</summary>
    public void Watch()
    {
        Invariant.Require(!_isWatching && _failure is null, "two commands run at once");
        _isWatching = true;
    }

    /// <summary>An exception filter, so that it sees the heap as the user's code has left it.</summary>
    /// <returns>Whether to treat the exception as a failure of that code, until <see cref="EndWatch"/>.</returns>
    public bool TryNote(Exception error, MachineType type)
    {
        // In a full heap, any allocation may have failed, and a new process may succeed.
        bool isNoted = _isWatching && error.GetType() == typeof(OutOfMemoryException) && ProcessFailure.Is(error)
            && type.Headroom?.Invoke() is not <= 0 && ChangeLog.Current is not { IsTorn: true };
        _failure ??= isNoted ? error : null;
        return isNoted;
    }

    /// <summary>Call it before anything records the result.</summary>
    /// <exception cref="GroupHaltedException">An allocation has failed.</exception>
    public void EndWatch(StoredResult result, MachineContract machine, in LogEntry entry, Slot slot)
    {
        Exception? failure = _failure;
        (_isWatching, _failure) = (false, null);
        if (failure is not null)
        {
            string call = ErrorText.StepName(machine.Name, machine.Find(entry.Method)?.Name, entry.Key);
            throw new GroupHaltedException(slot, $"{call} has asked for more memory at once than this process has.", failure)
            {
                IsUndone = result.Status == CallStatus.Failed && LastExpiry != slot,
            };
        }
    }
}
