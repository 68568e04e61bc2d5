using System.Buffers;
using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Identity;

/// <summary>
/// Which incarnation of each member counts now, kept durably. A member whose directory was lost comes back empty, as a new incarnation: it is let in while nobody else is
/// linked at its place. For good it takes the place when the log of the directory's group names it; then the one that was named before is superseded, cut and never let in
/// again. What a link alone shows is a guess: the log corrects it. What the new one may vote on is not decided here but by each group's own log. Safe from any thread.
/// </summary>
internal sealed class Roster
{
    /// <summary>The name of the document.</summary>
    public const string DocumentName = "roster";

    private readonly Lock _gate = new();
    private readonly DataDirectory _directory;
    private readonly ClusterMembership _membership;
    private readonly int _self;
    private readonly List<RosterLink> _links = [];
    private RosterState _state;
    private bool _isLate;
    private volatile NodeTable? _table;
    private readonly string _name;

    /// <param name="directory">Where the document is.</param>
    /// <param name="membership">The founding members: their places stay.</param>
    /// <param name="self">This node: its own incarnation counts for itself, whatever the founding says.</param>
    /// <exception cref="LogDamagedException">The document is damaged.</exception>
    /// <exception cref="InvalidFrameException">The document is of another format or cluster size.</exception>
    public Roster(DataDirectory directory, ClusterMembership membership, NodeIdentity self)
    {
        _directory = directory;
        _membership = membership;
        _name = self.Name;
        _self = membership.IndexOf(self.Name);
        RosterState known = Read(directory, membership);
        _state = _self < 0 ? known : known with { Current = known.Current.SetItem(_self, self.Incarnation) };
    }

    /// <summary>The incarnation of each place that counts now.</summary>
    public ImmutableArray<ulong> Current => State.Current;

    /// <summary>The incarnations that never count again.</summary>
    public ImmutableSortedSet<ulong> Superseded => _table?.Retired ?? State.Superseded;

    /// <summary>All that is known, for a node that has lost its directory.</summary>
    public RosterState State
    {
        get
        {
            lock (_gate)
            {
                return _state;
            }
        }
    }

    /// <summary>What a directory knows.</summary>
    /// <exception cref="InvalidFrameException">The document is of another format or cluster size.</exception>
    public static RosterState Read(DataDirectory directory, ClusterMembership membership)
    {
        if (directory.ReadDocument(DocumentName) is not { } document)
        {
            return RosterState.Founded(membership);
        }

        var reader = new WireReader(document);
        RosterState state = RosterState.Read(ref reader, membership);
        reader.End();
        return state;
    }

    /// <summary>Keeps what is known from elsewhere, durably: before a node that has lost its directory belongs to the cluster again, and when all others are given up.</summary>
    /// <exception cref="IOException">The document could not be written.</exception>
    public static void Adopt(DataDirectory directory, RosterState state) => Write(directory, state);

    /// <summary>
    /// Lets a member in or says why not; a new incarnation that is let in is durable before this returns. One step on purpose: were the question and the link two, two
    /// incarnations that come at once would both be let in, each while the other is not linked yet.
    /// </summary>
    /// <param name="name">The member.</param>
    /// <param name="incarnation">Its incarnation.</param>
    /// <param name="refuse">Asked last, before anything is changed: why it does not count all the same, or null.</param>
    /// <param name="cut">Ends the link, if its incarnation is superseded while it lasts.</param>
    /// <param name="link">What is let in; to be closed when it ends.</param>
    /// <returns>Why the member does not count, or null.</returns>
    /// <exception cref="IOException">The document could not be written.</exception>
    public string? Open(string name, ulong incarnation, Func<string?> refuse, Action<string> cut, out RosterLink? link)
    {
        link = null;
        if (name == _name)
        {
            return $"this node is '{name}' itself; another one with incarnation {incarnation:x16} uses its name or an older directory of it";
        }

        lock (_gate)
        {
            int place = _table is null ? _membership.IndexOf(name) : _table.Find(name)?.Place ?? -1;
            if (place < 0)
            {
                return $"node '{name}' is no member of {_membership}";
            }

            ulong current = _table?.Find(name)!.Incarnation ?? _state.Current[place];
            if (current != incarnation && Superseded.Contains(incarnation))
            {
                return $"node '{name}' has incarnation {incarnation:x16}, which was superseded by {current:x16}: its votes are another's now. Stop it; it may come back with an empty directory";
            }

            if (current != incarnation && _links.Exists(open => open.Place == place))
            {
                return $"node '{name}' is here with incarnation {current:x16}; another one with {incarnation:x16} is let in only when that is gone";
            }

            if (current != incarnation && _table is not null)
            {
                return $"the directory has not admitted the new data directory of node '{name}' yet{Refused.AskLater}";
            }

            if (refuse() is { } refusal)
            {
                return refusal;
            }

            if (current != incarnation)
            {
                Replace(place, incarnation);
            }

            link = new RosterLink(place, incarnation, cut);
            _links.Add(link);
            return null;
        }
    }

    /// <summary>From now on the directory's table says which incarnations count. Links to all others are cut.</summary>
    public void Follow(NodeTable table)
    {
        List<RosterLink> cut;
        lock (_gate)
        {
            _table = table;
            cut = _links.FindAll(link => !table.Has(link.Place, link.Incarnation));
        }

        cut.ForEach(link => link.Cut("it was removed or superseded"));
    }

    /// <summary>A link has ended.</summary>
    public void Close(RosterLink link)
    {
        lock (_gate)
        {
            bool wasOpen = _links.Remove(link);
            Invariant.Require(wasOpen, $"no link with incarnation {link.Incarnation} at place {link.Place}");
        }
    }

    /// <summary>
    /// The directory's group has decided its members: who is named no longer is superseded, whether this node was there when its successor came or not. Where a full disk has no space for the
    /// document, this counts all the same, and <see cref="WriteLate"/> writes it: a start before that hears it from the log again.
    /// </summary>
    /// <exception cref="IOException">The document could not be written, for another reason.</exception>
    public void Decided(ConfigurationId configuration, ImmutableArray<Member> members)
    {
        RosterLink[] cut;
        lock (_gate)
        {
            if (_table is not null || configuration.CompareTo(_state.Configuration) <= 0)
            {
                return;
            }

            RosterState next = _state with { Configuration = configuration };
            foreach (Member member in members)
            {
                if (_membership.IndexOf(member.Node) is >= 0 and int place && member.Incarnation != 0)
                {
                    next = Name(next, place, member.Incarnation);
                }
            }

            _state = next;
            _isLate = true;
            TryWriteLate();
            cut = [.. _links.Where(link => next.Superseded.Contains(link.Incarnation))];
        }

        foreach (RosterLink link in cut)
        {
            link.Cut("its incarnation was superseded");
        }
    }

    /// <summary>Tries again to write what was decided while there was no space for it.</summary>
    /// <exception cref="IOException">The document could not be written, for another reason.</exception>
    public void WriteLate()
    {
        lock (_gate)
        {
            TryWriteLate();
        }
    }

    private void TryWriteLate()
    {
        try
        {
            if (_isLate)
            {
                Keep(_state);
            }
        }
        catch (DiskFullException)
        {
            // The next call, or the next change, writes it.
        }
    }

    private RosterState Name(RosterState state, int place, ulong incarnation)
    {
        ulong before = state.Named[place];
        ImmutableSortedSet<ulong> superseded = before == incarnation || place == _self ? state.Superseded : state.Superseded.Add(before);

        // A newcomer that nobody has named yet keeps the place: it is there, and the next configuration is about to name it.
        bool isTaken = state.Current[place] == before && place != _self;
        return state with
        {
            Named = state.Named.SetItem(place, incarnation),
            Current = isTaken ? state.Current.SetItem(place, incarnation) : state.Current,
            Superseded = superseded.Remove(incarnation),
        };
    }

    private void Replace(int place, ulong incarnation)
    {
        Invariant.Require(place != _self && !_state.Superseded.Contains(incarnation), $"incarnation {incarnation} comes back at place {place}");
        ulong gone = _state.Current[place];
        Keep(_state with
        {
            Current = _state.Current.SetItem(place, incarnation),

            // One that the log names keeps its votes until the log takes them away: its directory may turn up again before that.
            Superseded = gone == _state.Named[place] ? _state.Superseded : _state.Superseded.Add(gone),
        });
    }

    private void Keep(RosterState state)
    {
        // Only what is durable counts: a new incarnation that a restart forgets could be let in beside the old one.
        Write(_directory, state);
        _state = state;
        _isLate = false;
    }

    private static void Write(DataDirectory directory, RosterState state)
    {
        var output = new ArrayBufferWriter<byte>();
        state.Write(new WireWriter(output));
        directory.WriteDocument(DocumentName, output.WrittenSpan);
    }
}
