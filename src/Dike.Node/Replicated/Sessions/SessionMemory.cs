using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>An estimate of the memory of one session, or of all sessions of a group. Not replicated, so only admission may depend on it.</summary>
internal sealed class SessionMemory
{
    private SessionMemory? _total;

    public long Bytes { get; private set; }

    public void Add(long bytes)
    {
        Bytes += bytes;
        _total?.Bytes += bytes;
    }

    /// <summary>From now on it is part of a total.</summary>
    public void Join(SessionMemory total)
    {
        Invariant.Require(_total is null);
        _total = total;
        total.Bytes += Bytes;
    }

    public void Leave()
    {
        Invariant.Require(Bytes >= 0 && _total!.Bytes >= Bytes, $"a session of {Bytes} bytes leaves a total of {_total?.Bytes}");
        _total!.Bytes -= Bytes;
        _total = null;
    }
}
