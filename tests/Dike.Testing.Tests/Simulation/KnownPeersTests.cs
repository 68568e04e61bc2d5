using Dike.Testing.Simulation;

namespace Dike.Testing.Tests.Simulation;

/// <summary>That simulated nodes let each other in as real ones do, and keep what they learn of it.</summary>
public sealed class KnownPeersTests
{
    private readonly SimulatedWorld _world = new(new FaultPlan(5, 3, 3, 1, 2, 1, 16, 1, []), null);

    public KnownPeersTests() => Assert.Null(ClusterStart.Run(_world));

    private SimulatedNode Lost => _world.Nodes[1];

    private IEnumerable<SimulatedNode> Others => _world.Nodes.Where(node => node != Lost);

    [Fact]
    public void Wipe_TheLogNamesTheNewDirectory_TheOldOneIsSupersededEverywhere()
    {
        ulong before = Lost.Incarnation;

        LoseDirectory();

        Assert.True(_world.Time.Run(
            _world.Now + 10_000_000, () => Lost.IsAlive && _world.Nodes.All(node => node.Peers.Roster.State.Named[1] == Lost.Incarnation)));
        Assert.NotEqual(before, Lost.Incarnation);
        Assert.All(Others, node => Assert.Contains(before, node.Peers.Roster.State.Superseded));
    }

    [Fact]
    public void Wipe_NobodyCanBeAsked_IsNoMemberUntilSomebodyAnswers()
    {
        foreach (int other in new[] { 0, 2 })
        {
            _world.Links[1, other].BlockedBy.Add(FaultKind.FullPartition);
        }

        LoseDirectory();

        Assert.False(_world.Time.Run(_world.Now + 5_000_000, () => Lost.IsAlive));
        _world.Links[1, 2].Heal();
        Assert.True(_world.Time.Run(_world.Now + 1_000_000, () => Lost.IsAlive));
    }

    /// <summary>Otherwise a node whose disk had no space would count somebody whom its next start does not know.</summary>
    [Fact]
    public void Admit_NoSpaceForTheDocument_RefusedUntilThereIsSome()
    {
        SimulatedNode full = _world.Nodes[0];
        do
        {
            full.Store.Disk.IsFull = true; // Half of them leave a little.
        }
        while (full.Store.Disk.HasRoom());

        StartAgain(static () => { });

        Assert.Null(full.Peers.Admit(Lost, static _ => { }));
        full.Store.Disk.Heal();
        Assert.NotNull(full.Peers.Admit(Lost, static _ => { }));
    }

    [Fact]
    public void Restore_NodeWasStartedSinceTheCopy_IsRefused()
    {
        DirectoryCopy? copy = null;
        StartAgain(() => copy = Lost.Copy());
        Assert.True(_world.Time.Run(_world.Now + 1_000_000, () => Others.All(node => node.Peers.CanRefute(copy!))));

        StartAgain(() => Lost.Restore(copy!));

        Assert.All(Others, node => Assert.Null(node.Peers.Admit(Lost, static _ => { })));
    }

    /// <summary>Nothing was voted since, and nobody can tell the copy from the directory itself.</summary>
    [Fact]
    public void Restore_CopyOfJustNow_IsLetIn()
    {
        StartAgain(() =>
        {
            DirectoryCopy copy = Lost.Copy();
            Assert.All(Others, node => Assert.False(node.Peers.CanRefute(copy)));
            Lost.Restore(copy);
        });

        Assert.All(Others, node => Assert.NotNull(node.Peers.Admit(Lost, static _ => { })));
    }

    private void LoseDirectory() => BeginAgain(Lost.Wipe);

    private void StartAgain(Action meanwhile)
    {
        BeginAgain(meanwhile);
        Assert.True(_world.Time.Run(_world.Now + 100_000, () => Lost.IsAlive));
    }

    private void BeginAgain(Action meanwhile)
    {
        _world.WhenEnded(1, _ =>
        {
            meanwhile();
            _world.Time.In(1_000, () => _world.Revive(Lost));
        });
        Lost.Die("killed");
    }
}
