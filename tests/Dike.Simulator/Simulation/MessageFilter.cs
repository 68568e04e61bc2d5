using Dike.Node.Shards;
using Dike.Paxos;

namespace Dike.Testing.Simulation;

/// <summary>
/// Which kinds of messages do not pass in one direction, told by their ordinals on the wire. Faults may overlap, so each is counted: a kind passes again when the last one
/// that stopped it is over. Used by the <see cref="FaultyLink"/>.
/// </summary>
internal sealed class MessageFilter
{
    /// <summary>The ordinals that a plan may stop are below it.</summary>
    public const int Ordinals = 68;

    private readonly int[] _faults = new int[byte.MaxValue + 1];
    private readonly FaultKind[] _by = new FaultKind[byte.MaxValue + 1];
    private int _open;

    /// <summary>Whether everything passes.</summary>
    public bool IsEmpty => _open == 0;

    /// <summary>Stops a kind of message on behalf of a fault.</summary>
    public void Add(long ordinal, FaultKind by)
    {
        _faults[ordinal]++;
        _by[ordinal] = by;
        _open++;
    }

    /// <summary>A fault is over.</summary>
    public void Remove(long ordinal)
    {
        Invariant.Require(_faults[ordinal] > 0, $"{_faults[ordinal]} faults stop messages of kind {ordinal}");
        _faults[ordinal]--;
        _open--;
    }

    /// <summary>The messages that pass; those that do not are counted as hits of what stops them.</summary>
    public PeerEnvelope[] Pass(PeerEnvelope[] envelopes, FaultProbes probes)
    {
        var passing = new List<PeerEnvelope>(envelopes.Length);
        foreach (PeerEnvelope envelope in envelopes)
        {
            int ordinal = envelope.Message is { } message ? (int)message.Kind : (int)envelope.Own!.Kind;
            if (_faults[ordinal] == 0)
            {
                passing.Add(envelope);
            }
            else
            {
                probes.Fired(_by[ordinal]);
            }
        }

        return passing.Count == envelopes.Length ? envelopes : [.. passing];
    }
}
