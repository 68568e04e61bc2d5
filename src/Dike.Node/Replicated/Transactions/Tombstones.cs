using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Which transactions of other groups are over here, so that a request to prepare one that comes late, or once more, does not run it again. Replicated state. Each coordinator says up to where it has decided
/// all, so next to nothing is kept of it but that. Owned by the <see cref="TransactionTable"/>.
/// </summary>
internal sealed class Tombstones
{
    private readonly Dictionary<int, TransactionId> _decidedBelow = [];
    private readonly List<TransactionId> _finished = [];

    /// <summary>One per coordinator, in the order of their groups.</summary>
    public IReadOnlyCollection<TransactionId> DecidedBelow => [.. _decidedBelow.Values.Order()];

    /// <summary>Those that are not in front of their coordinator's, in order.</summary>
    public IReadOnlyCollection<TransactionId> Finished => _finished;

    public int Count => _decidedBelow.Count + _finished.Count;

    public bool Contains(TransactionId id) => IsBelow(id) || _finished.BinarySearch(id) >= 0;

    public void Add(TransactionId id)
    {
        if (!Contains(id))
        {
            _finished.Insert(CountBelow(id), id);
        }

        Invariant.Require(Contains(id), $"transaction {id}");
    }

    /// <summary>A coordinator has decided all in front of an id. An older statement than its last one changes nothing.</summary>
    public void Learn(TransactionId decidedBelow)
    {
        if (IsBelow(decidedBelow))
        {
            return;
        }

        _decidedBelow[decidedBelow.Group] = decidedBelow;
        int first = CountBelow(new TransactionId(decidedBelow.Group, long.MinValue, long.MinValue));
        _finished.RemoveRange(first, CountBelow(decidedBelow) - first);
        Invariant.Require(!IsBelow(decidedBelow), $"transaction {decidedBelow}");
    }

    private int CountBelow(TransactionId id) => _finished.BinarySearch(id) is var index && index < 0 ? ~index : index;

    private bool IsBelow(TransactionId id) => _decidedBelow.TryGetValue(id.Group, out TransactionId first) && id.CompareTo(first) < 0;
}
