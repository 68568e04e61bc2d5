using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Names a timer of a group, and says when its turn is: the earlier it is due, the earlier, and among equals in the order in which they were set.</summary>
/// <param name="Due">The log time from which on its command may run, in ticks of UTC.</param>
/// <param name="Slot">The slot of the command that has set it.</param>
/// <param name="Ordinal">Its number among the timers of that command, from 0.</param>
internal readonly record struct TimerId(long Due, Slot Slot, int Ordinal) : IComparable<TimerId>
{
    public int CompareTo(TimerId other) => (Due, Slot, Ordinal).CompareTo((other.Due, other.Slot, other.Ordinal));
}
