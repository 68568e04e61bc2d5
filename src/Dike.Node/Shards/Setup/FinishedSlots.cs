using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>
/// For each replica of this node, the last slot whose effect any of its runs may have shown. Only a later one may be rejected without an operator.
/// The journal cannot tell, because a command is answered before anything more is written. Used within the loop's turns.
/// </summary>
/// <remarks>
/// The memory has the number of the node's start, and then for each replica its group + 1, the slot, and the slot's complement as a check.
/// Whatever is missing or doubtful counts as not known.
/// </remarks>
internal sealed class FinishedSlots
{
    private const int NumbersPerGroup = 3;

    private readonly Dictionary<GroupId, int> _places = [];
    private readonly Queue<int> _free = new();
    private ICrashMemory? _memory;
    private int _end = 1;

    /// <param name="memory">Null if nothing can be known.</param>
    /// <param name="boot">The number of this start. One that has not kept the memory, as that of an earlier release, makes it void.</param>
    public FinishedSlots(ICrashMemory? memory, ulong boot)
    {
        _memory = memory;
        if (memory is null)
        {
            return;
        }

        bool isCurrent = boot > 1 && (ulong)memory[0] == boot - 1;
        for (; _end + NumbersPerGroup <= ICrashMemory.Length && memory[_end + 2] != 0; _end += NumbersPerGroup)
        {
            bool isSound = isCurrent && memory[_end] is > 0 and <= int.MaxValue && memory[_end + 1] == ~memory[_end + 2];
            if (!isSound || !_places.TryAdd(new GroupId((int)memory[_end] - 1), _end))
            {
                Free(_end);
            }
        }

        // Damage may have hidden entries behind that end, which the next ones must not bring back.
        for (int place = _end; place + NumbersPerGroup <= ICrashMemory.Length; place += NumbersPerGroup)
        {
            if (memory[place] != 0)
            {
                memory[place] = 0;
            }
        }

        memory[0] = (long)boot;
    }

    public Slot? Of(GroupId group) => _memory is not null && _places.TryGetValue(group, out int place) ? new Slot(_memory[place + 1]) : null;

    /// <summary>Call it before anything leaves that shows the effect of a slot.</summary>
    /// <param name="group">The group of the log.</param>
    /// <param name="slot">Some replica has finished it.</param>
    /// <param name="coversEarlierRuns">Whether it is at or after all that was decided when this run began.</param>
    public void Note(GroupId group, Slot slot, bool coversEarlierRuns)
    {
        if (_memory is null)
        {
            return;
        }

        if (_places.TryGetValue(group, out int place))
        {
            if (slot.Value > _memory[place + 1])
            {
                Write(place, slot);
            }
        }
        else if (coversEarlierRuns && TryTakePlace(out place))
        {
            Write(place, slot);
            _memory[place] = group.Value + 1L;
            _places.Add(group, place);
        }
    }

    public void Forget(GroupId group)
    {
        if (_memory is not null && _places.Remove(group, out int place))
        {
            Free(place);
        }
    }

    /// <summary>On a full disk that copies on write, a store could end the process. So nothing is known from then on.</summary>
    public void Tick(bool hasSpace)
    {
        _memory?.Renew();
        if (!hasSpace && _memory is not null)
        {
            _memory[0] = 0;
            _memory = null;
        }
    }

    private bool TryTakePlace(out int place)
    {
        if (_free.TryDequeue(out place))
        {
            return true;
        }

        place = _end;
        _end = Math.Min(_end + NumbersPerGroup, ICrashMemory.Length + 1);
        return _end <= ICrashMemory.Length;
    }

    private void Write(int place, Slot slot)
    {
        _memory![place + 1] = slot.Value;
        _memory[place + 2] = ~slot.Value;
    }

    private void Free(int place)
    {
        _memory![place] = 0;
        _free.Enqueue(place);
    }
}
