namespace Dike.Paxos.Tests;

public sealed class ForceAloneTests
{
    [Fact]
    public void EntriesThatTheLostLeaderMayHaveAcknowledged_AreKept()
    {
        var ballot = new Ballot(1, 1, new ReplicaId(1));
        var accepted = new EntryBatch(Slot.First, 3, EntryKind.Commands, new byte[] { 7 });
        var state = new RecoveredState(ConfigurationId.First, ballot, ballot, Slot.None, [accepted]);
        var replica = new Replica(StopSigns.Members(1, 2, 3)[1], StopSigns.Members(1, 2, 3), state, new PaxosOptions());
        var effects = new Effects();
        replica.Start(effects);

        replica.ForceAlone(new ConfigurationId(100), effects);

        RecoveredState after = LogReplay.Replay(state, effects.Writes);
        Assert.Equal(accepted, after.Log[0]);
        Assert.Equal((EntryKind.StopSign, new Slot(4)), (after.Log[1].Kind, after.Decided));
    }
}
