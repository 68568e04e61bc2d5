using Dike.Paxos;
using Dike.Testing.Virtual;

namespace Dike.Testing.Simulation;

/// <summary>The <see cref="EventLoop"/> in microseconds since the start of a run, which is how plans and checkers count.</summary>
internal static class LoopTime
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static EventLoop NewLoop(long seed = 0) => new(Start, seed.GetHashCode());

    /// <summary>Schedules an event.</summary>
    public static void At(this EventLoop loop, long atUs, Action happen)
    {
        Invariant.Require(atUs >= loop.Microseconds, $"an event at {atUs}, it is {loop.Microseconds}");
        loop.Add(TimeSpan.FromMicroseconds(atUs) - loop.Elapsed, happen);
    }

    /// <summary>Schedules an event some microseconds from now.</summary>
    public static void In(this EventLoop loop, long us, Action happen) => loop.Add(TimeSpan.FromMicroseconds(Math.Max(0, us)), happen);

    /// <summary>Schedules an event that does not happen if its process has ended by then.</summary>
    public static void In(this VirtualProcess process, long us, Action happen) => process.Post(TimeSpan.FromMicroseconds(us), happen);

    /// <summary>Runs events until <paramref name="isOver"/>, or until the clock stands at <paramref name="untilUs"/>.</summary>
    /// <returns>Whether it was over before the time was.</returns>
    public static bool Run(this EventLoop loop, long untilUs, Func<bool> isOver)
    {
        var until = TimeSpan.FromMicroseconds(untilUs);
        while (!isOver())
        {
            if (!loop.Step(until))
            {
                loop.Skip(until > loop.Elapsed ? until - loop.Elapsed : TimeSpan.Zero);
                return false;
            }
        }

        return true;
    }
}
