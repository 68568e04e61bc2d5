namespace Dike.Paxos;

/// <summary>
/// Brings back what a disk has lost of entries. A replica with faulty slots asks all that it reaches for the first of them, then for the next. A batch of that place, length and checksum is the one
/// that was lost, whoever gives it and whatever has become of it since: so nothing here needs a leader, a ballot or a nonce, and late or repeated answers do no harm. Owned by <see cref="Learner"/>.
/// </summary>
internal sealed class Repairs(Links links, Acceptor acceptor, Outbox outbox, PaxosOptions options)
{
    private int _sinceAsked = options.ResendTicks;

    /// <summary>Another replica asks, or answers.</summary>
    /// <returns>True: what does not fit any more is no nonsense.</returns>
    public bool Receive(ReplicaId from, PeerMessage message)
    {
        if (message is AskRepair ask)
        {
            Answer(from, ask);
        }
        else if (message is Repair repair && acceptor.TryRepair(repair.Batch))
        {
            Ask();
        }

        return true;
    }

    /// <summary>Whoever was asked has cut the slot: its snapshot stands for it. Wanted as long as the slot is faulty, in case an offer or a fetch is lost.</summary>
    public void OnOffer(ReplicaId from, SnapshotInfo snapshot)
    {
        if (!acceptor.Log.IsWhole && snapshot.Slot >= acceptor.Log.Faulty)
        {
            Invariant.Require(snapshot.Slot > acceptor.HandedOut, $"snapshot of {snapshot.Slot} for slot {acceptor.Log.Faulty}, handed out {acceptor.HandedOut}");
            outbox.Effects.SnapshotsWanted.Add(new SnapshotWanted(from, snapshot));
        }
    }

    public void OnTick()
    {
        if (!acceptor.Log.IsWhole && ++_sinceAsked >= options.ResendTicks)
        {
            Ask();
        }
    }

    private void Ask()
    {
        if (links.Count == 0 || acceptor.Log.StartingAt(acceptor.Log.Faulty) is not { Lost: { } lost } batch)
        {
            return;
        }

        Invariant.Require(batch.First > acceptor.HandedOut, $"{batch} is lost, handed out {acceptor.HandedOut}");
        _sinceAsked = 0;
        outbox.Mark(RareBranch.LostPayloadIsAskedFor);
        for (int index = 0; index < links.Count; index++)
        {
            outbox.Send(links[index], new AskRepair(acceptor.Configuration, batch.First, batch.Count, lost.Bytes, lost.Checksum));
        }
    }

    /// <summary>Says what is here, decided or not, synced or not: whoever asked has the checksum.</summary>
    private void Answer(ReplicaId from, AskRepair ask)
    {
        if (ask.First <= acceptor.Log.Base)
        {
            Invariant.Require(acceptor.Snapshot is not null, $"the log starts behind {acceptor.Log.Base}");
            outbox.Send(from, new OfferSnapshot(acceptor.Configuration, Ballot.None, 0, acceptor.Snapshot));
        }
        else if (acceptor.Log.StartingAt(ask.First) is { Kind: EntryKind.Commands, Lost: null } own && own.Count == ask.Count && own.Bytes == ask.Bytes && own.Print.Checksum == ask.Checksum)
        {
            outbox.Send(from, new Repair(acceptor.Configuration, own));
        }
    }
}
