using System.Collections.Immutable;

namespace Dike.Paxos.Tests.Cluster;

/// <summary>
/// A run of a group that does not wait for the syncs of its entries: members crash and forget, are cut off, stay away for good, and whoever is away is given up again and again, also while it goes on
/// behind a cut. Whatever is lost, members of one configuration agree on what is decided, and whoever knows more than the others have kept halts instead of joining them. Then everything heals, and
/// those that are left must be a majority and go on. The same seed gives the same run.
/// </summary>
internal sealed class GiveUpSchedule
{
    private const int TickMs = 50;
    private const int HealingTicks = 150;
    private const string GivenUp = "have given this replica up";
    private static readonly int[] Sizes = [3, 3, 5, 4, 2, 3, 5, 1];
    private readonly Random _random;
    private readonly DoubtfulMember[] _members;
    private readonly List<PeerMessage>[,] _links;
    private readonly bool[,] _isCut;
    private readonly List<(int From, int To, PeerMessage Message)> _history = [];
    private readonly int _crashPerMille;
    private readonly int _cutPerMille;
    private readonly int _givePerMille;
    private readonly int _replayPerMille;
    private long _nowMs = 1000;
    private long _proposals;
    private (int Step, int Member) _returns = (-1, 0);

    /// <param name="seed">The seed.</param>
    public GiveUpSchedule(int seed)
    {
        _random = new Random(seed);
        int size = Sizes[seed % Sizes.Length];
        var options = new PaxosOptions { ElectionTimeoutTicks = 6, ResendTicks = 3, MaxChunkBytes = _random.Next(2) == 0 ? 1 : 1 << 20, LeaseMs = _random.Next(2) * 200 };
        ImmutableArray<Member> all = [.. Enumerable.Range(1, size).Select(number => new Member(new ReplicaId((uint)number), (ushort)number, $"n{number}", (ulong)number))];
        _members = [.. all.Select(member => new DoubtfulMember(member, all, options))];
        _links = new List<PeerMessage>[size, size];
        _isCut = new bool[size, size];
        for (int pair = 0; pair < size * size; pair++)
        {
            _links[pair / size, pair % size] = [];
        }

        _crashPerMille = 2 + (_random.Next(4) * 3);
        _cutPerMille = _random.Next(4) * 4;
        _givePerMille = 5 + (_random.Next(4) * 15);
        _replayPerMille = _random.Next(3) * 20;
        Array.ForEach([.. Enumerable.Range(0, size)], Start);
    }

    /// <summary>How often a group went on with what was left.</summary>
    public int Losses { get; private set; }

    /// <summary>How many members found out that the others had gone on without them.</summary>
    public int Halted => _members.Count(member => member.IsHalted);

    public long Decided => _members.Max(member => (long)member.Decided.Count);

    public string LastMessages => string.Join(
        Environment.NewLine,
        [
            .. _history.TakeLast(60).Select(entry => $"{entry.From + 1} -> {entry.To + 1} {Scenarios.MessageText.Of(entry.Message)}"),
            .. _members.Select(member => $"{member.Self.Id}: halted {member.IsHalted}, {(member.Replica is { } replica
                ? $"configuration {replica.Configuration} leader {replica.Leader} promised {replica.Promised} last {replica.Last} decided {replica.Decided} in doubt {replica.IsInDoubt}" : "down")}"),
        ]);

    /// <exception cref="ClusterViolationException">A rule was broken.</exception>
    public void Run(int stepsPerMember)
    {
        for (int step = 0; step < stepsPerMember * _members.Length; step++)
        {
            _nowMs += _random.Next(8);
            if (step == _returns.Step)
            {
                Return(_returns.Member);
            }

            Step(_random.Next(_members.Length), step);
            ClusterChecks.OnLeases([.. Enumerable.Range(0, _members.Length).Where(index => _members[index].Replica is { HoldsLease: true })]);
        }

        Heal();
    }

    private void Step(int index, int step)
    {
        int other = _random.Next(_members.Length);
        int draw = _random.Next(1000);
        if (_members[index].Replica is null)
        {
            if (draw < 40)
            {
                Start(index);
            }
        }
        else if (draw < _crashPerMille)
        {
            Crash(index);
        }
        else if (draw < _crashPerMille + _cutPerMille && other != index)
        {
            SetCut(index, other, !_isCut[index, other]);
        }
        else if (draw < _crashPerMille + _cutPerMille + _givePerMille)
        {
            GiveUpAbsent(index);
        }
        else if (draw > 996)
        {
            LeaveBehind(index);
            _returns = (step + _random.Next(400), index);
        }
        else if (draw < 500)
        {
            MoveSome();
        }
        else if (draw < 700)
        {
            Sync(index);
        }
        else if (draw < 800)
        {
            Act(index, (replica, effects) => replica.Tick(effects));
        }
        else if (draw < 980)
        {
            Propose(index);
        }
        else if (_history.Count > 0 && _random.Next(100) < _replayPerMille)
        {
            // A vote from before a crash may still be on its way when its sender has forgotten it.
            (int from, int to, PeerMessage message) = _history[^(1 + _random.Next(Math.Min(_history.Count, 200)))];
            Deliver(from, to, message);
        }
    }

    /// <summary>One is cut off from all others, which then forget what they please and are told to go on without it.</summary>
    private void LeaveBehind(int index)
    {
        int[] others = [.. Enumerable.Range(0, _members.Length).Where(other => other != index && _members[other].Replica is not null)];
        Array.ForEach(others, other => SetCut(index, other, isCut: true));
        Array.ForEach(others, Crash);
        Array.ForEach(others, Start);
        Array.ForEach(others, GiveUpAbsent);
    }

    /// <summary>It comes back while the others may be in the middle of going on, and one of them is gone.</summary>
    private void Return(int index)
    {
        int[] others = [.. Enumerable.Range(0, _members.Length).Where(other => other != index)];
        Array.ForEach(others, other => SetCut(index, other, isCut: false));
        if (others.Length > 0 && others[_random.Next(others.Length)] is var gone && _members[gone].Replica is not null)
        {
            Crash(gone);
        }
    }

    private void Propose(int index)
    {
        if (_members[index].Replica is { IsLeader: true })
        {
            byte[] payload = BitConverter.GetBytes(++_proposals);
            Act(index, (replica, effects) => replica.Propose(1, EntryKind.Commands, payload, effects));
        }
    }

    private void GiveUpAbsent(int index)
    {
        for (int peer = 0; peer < _members.Length; peer++)
        {
            if (peer != index && !IsLinked(index, peer))
            {
                ReplicaId gone = _members[peer].Self.Id;
                Act(index, (replica, effects) => replica.GiveUp(gone, effects));
            }
        }
    }

    private void MoveSome()
    {
        (int From, int To)[] busy = [.. Pairs().Where(pair => _links[pair.From, pair.To].Count > 0)];
        if (busy.Length > 0)
        {
            (int from, int to) = busy[_random.Next(busy.Length)];
            PeerMessage message = _links[from, to][0];
            _links[from, to].RemoveAt(0);
            Deliver(from, to, message);
        }
    }

    private void Deliver(int from, int to, PeerMessage message)
    {
        ReplicaId sender = _members[from].Self.Id;
        Act(to, (replica, effects) => replica.Receive(sender, message, effects));
    }

    private void Sync(int index)
    {
        if (_members[index].Sync() is { } number)
        {
            Act(index, (replica, effects) => replica.Synced(number, effects));
        }
    }

    private void Start(int index)
    {
        if (!_members[index].IsHalted)
        {
            _members[index].Start();
            Act(index, static (replica, effects) => replica.Start(effects));
            Report();
        }
    }

    private void Crash(int index)
    {
        _members[index].Crash(_random);
        for (int peer = 0; peer < _members.Length; peer++)
        {
            _links[index, peer].Clear();
            _links[peer, index].Clear();
        }

        Report();
    }

    private void SetCut(int one, int other, bool isCut)
    {
        _isCut[one, other] = _isCut[other, one] = isCut;
        _links[one, other].Clear();
        _links[other, one].Clear();
        Report();
    }

    private bool IsLinked(int one, int other) => !_isCut[one, other] && _members[one].Replica is not null && _members[other].Replica is not null;

    private bool ReachesQuorum(int index) => 2 * Enumerable.Range(0, _members.Length).Count(other => other == index || IsLinked(index, other)) > _members.Length;

    private IEnumerable<(int From, int To)> Pairs() =>
        from one in Enumerable.Range(0, _members.Length) from other in Enumerable.Range(0, _members.Length) where one != other select (one, other);

    private void Report()
    {
        foreach ((int index, int peer) in Pairs())
        {
            (bool, bool) seen = (IsLinked(index, peer), IsLinked(index, peer) && ReachesQuorum(peer));
            if (_members[index].Replica is not null && _members[index].Seen.GetValueOrDefault(peer) != seen)
            {
                _members[index].Seen[peer] = seen;
                ReplicaId id = _members[peer].Self.Id;
                Act(index, (replica, effects) => replica.PeerChanged(id, seen.Item1, seen.Item2, effects));
            }
        }
    }

    private void Act(int index, Action<Replica, Effects> step)
    {
        DoubtfulMember member = _members[index];
        if (member.Replica is not { } replica)
        {
            return;
        }

        try
        {
            replica.TimeIs(_nowMs);
            step(replica, member.Effects);
        }
        catch (InvariantViolatedException error) when (error.Message.Contains(GivenUp, StringComparison.Ordinal))
        {
            member.IsHalted = true;
            Crash(index);
            return;
        }

        Losses += member.Effects.IsLossyRestart ? 1 : 0;
        foreach (Send send in member.TakeEffects())
        {
            int to = (int)send.To.Value - 1;
            _history.Add((index, to, send.Message));
            if (IsLinked(index, to))
            {
                _links[index, to].Add(send.Message);
            }
        }

        if (member.CountsAsSynced() is { } number)
        {
            Act(index, (synced, effects) => synced.Synced(number, effects));
        }

        Check(member);
    }

    /// <summary>Whoever is in one configuration with others knows nothing else to be decided than they do.</summary>
    private void Check(DoubtfulMember member)
    {
        if (member.Replica is not { } changed || member.Checked == (changed.Configuration, member.Decided.Count))
        {
            return;
        }

        member.Checked = (changed.Configuration, member.Decided.Count);
        foreach (DoubtfulMember other in _members)
        {
            if (member.Replica is { } one && other.Replica is { } two && one.Configuration == two.Configuration)
            {
                int common = Math.Min(member.Decided.Count, other.Decided.Count);
                if (common > 0 && !member.Decided.Take(common).SequenceEqual(other.Decided.Take(common)))
                {
                    throw new ClusterViolationException($"{member.Self.Id} and {other.Self.Id} are in configuration {one.Configuration} and have decided different entries.");
                }
            }
        }
    }

    private void Heal()
    {
        foreach ((int one, int other) in Pairs())
        {
            SetCut(one, other, isCut: false);
        }

        for (int tick = 0; tick < HealingTicks; tick++)
        {
            for (int index = 0; index < _members.Length; index++)
            {
                if (_members[index].Replica is null)
                {
                    Start(index);
                }

                Act(index, static (replica, effects) => replica.Tick(effects));
                if (tick % 40 == 20)
                {
                    GiveUpAbsent(index);
                }
            }

            _nowMs += TickMs;
            Settle();
        }

        int leader = Array.FindIndex(_members, member => member.Replica is { IsLeader: true });
        long before = Decided;
        Propose(Math.Max(leader, 0));
        Settle();
        DoubtfulMember[] left = [.. _members.Where(member => !member.IsHalted)];
        if (leader < 0 || left.Select(member => (member.Replica!.Configuration, member.Replica.Last)).Distinct().Count() > 1 || Decided != before + 1)
        {
            throw new ClusterViolationException($"Leader {leader + 1} after everything healed, {Halted} halted, decided {before}, then {Decided}.");
        }
    }

    private void Settle()
    {
        bool isMoving = true;
        for (Patience patience = default; isMoving; patience.Spend())
        {
            isMoving = false;
            for (int index = 0; index < _members.Length; index++)
            {
                Sync(index);
            }

            foreach ((int from, int to) in Pairs())
            {
                while (_links[from, to].Count > 0)
                {
                    PeerMessage message = _links[from, to][0];
                    _links[from, to].RemoveAt(0);
                    Deliver(from, to, message);
                    isMoving = true;
                }
            }
        }
    }
}
