using Dike.Wire;

namespace Dike.Transport;

/// <summary>
/// What one thread sends within a turn of its work leaves at the end of the turn, on that thread, with one write per connection.
/// Everywhere else another thread writes, which gathers
/// what others send meanwhile but costs a switch of threads and its latency. For threads that send to few connections, much at a time.
/// </summary>
/// <remarks>Owned by its thread. Connections on which more has gathered than a socket takes at once are left to that thread,
/// so that a turn does not last as long as a large transfer.</remarks>
internal sealed class SendTurn
{
    [ThreadStatic]
    private static SendTurn? s_current;

    private readonly List<FrameSender> _senders = [];

    public static bool IsOpen => s_current is not null;

    /// <summary>From now on frames that this thread sends wait for <see cref="End"/>.</summary>
    public void Begin()
    {
        WireFormat.Require(s_current is null && _senders.Count == 0);
        s_current = this;
    }

    /// <summary>Writes what was sent since <see cref="Begin"/>; never waits for a socket.</summary>
    public void End()
    {
        WireFormat.Require(s_current == this);
        s_current = null;
        foreach (FrameSender sender in _senders)
        {
            sender.Flush();
        }

        _senders.Clear();
    }

    /// <summary>Lets a connection wait for the end of the turn that this thread is in, if it is in one.</summary>
    public static bool TryGather(FrameSender sender)
    {
        if (s_current is not { } turn)
        {
            return false;
        }

        turn._senders.Add(sender);
        return true;
    }
}
