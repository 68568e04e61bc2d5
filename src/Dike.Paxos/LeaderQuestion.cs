namespace Dike.Paxos;

/// <summary>
/// The question whether somebody leads, asked by a follower without a place in a stream: a leader answers it with a Prepare. Not repeated before there was time for that. Owned by
/// <see cref="Follower"/>.
/// </summary>
internal sealed class LeaderQuestion(Membership members, Acceptor acceptor, PaxosOptions options)
{
    private int _sinceAsked = options.ElectionTimeoutTicks;
    private bool _isPromiseOpen;

    /// <summary>Whether nobody was asked, and no Prepare came, for an election timeout.</summary>
    public bool HasRested => _sinceAsked >= options.ElectionTimeoutTicks;

    public void OnTick() => _sinceAsked = Math.Min(_sinceAsked + 1, options.ElectionTimeoutTicks);

    /// <summary>A Prepare has come, and is answered with a promise.</summary>
    public void OnPrepare() => (_sinceAsked, _isPromiseOpen) = (0, true);

    /// <summary>No answer to the promise is waited for any more.</summary>
    public void ClosePromise() => _isPromiseOpen = false;

    public void Ask(int peer)
    {
        if (_sinceAsked >= options.ResendTicks)
        {
            Invariant.Require(peer != members.Self, $"replica {members[peer].Id} asks itself");
            _sinceAsked = 0;
            acceptor.SendAfterPromise(members[peer].Id, new AskPrepare(acceptor.Configuration, acceptor.Promised));
        }
    }

    /// <summary>
    /// Asks because time has passed, unless the answer to a promise may still be on its way. The leader would begin anew behind that answer, and the next promise would fare alike: a
    /// follower that is further away than the time between two questions would never come to rest, nor get a log that takes more than one message.
    /// </summary>
    public void AskAgain(int peer)
    {
        if (!_isPromiseOpen || HasRested)
        {
            Ask(peer);
        }
    }

    /// <summary>Something has changed that makes an earlier question worthless.</summary>
    public void AskAnew(int peer)
    {
        _sinceAsked = options.ElectionTimeoutTicks;
        Ask(peer);
    }

    /// <summary>Without a leader, the owner of the promised ballot is the likeliest to lead.</summary>
    public void AskOwner()
    {
        int owner = members.IndexOf(acceptor.Promised.Owner);
        if (owner >= 0 && owner != members.Self && members.IsUp(owner))
        {
            AskAgain(owner);
        }
    }
}
