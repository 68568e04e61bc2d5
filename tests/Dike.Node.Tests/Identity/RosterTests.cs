using System.Buffers;
using System.Collections.Immutable;
using Dike.Node.Identity;
using Dike.Node.Tests.Running;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Identity;

/// <summary>Which incarnation of each member counts for node "a": one at a time, for good, and across restarts.</summary>
public sealed class RosterTests : IDisposable
{
    private static readonly ClusterMembership Cluster = new(
        new Guid("01020304-0506-4708-890a-0b0c0d0e0f10"), "c", [new("a", 1, new ReplicaId(1)), new("b", 2, new ReplicaId(2)), new("d", 3, new ReplicaId(3))]);

    private static readonly NodeIdentity Self = new("a", 1, 1);

    private readonly TemporaryDirectory _directory = new();
    private readonly DataDirectory _open;

    public RosterTests() => _open = DataDirectory.Open(_directory.Path);

    [Fact]
    public void Open_FoundingIncarnation_LetIn()
    {
        Roster roster = Make();

        Assert.Null(Refusal(roster, "b", 2));
        Assert.Equal([1UL, 2, 3], roster.Current);
    }

    [Fact]
    public void Open_UnknownName_RefusedAndNothingKept()
    {
        Roster roster = Make();

        Assert.Contains("'x' is no member", Refusal(roster, "x", 9), StringComparison.Ordinal);
        Assert.Null(_open.ReadDocument(Roster.DocumentName));
    }

    [Fact]
    public void Open_NewIncarnationOfAMemberThatIsNotHere_LetInAndDurable()
    {
        Assert.Null(Refusal(Make(), "b", 9));

        Assert.Equal([1UL, 9, 3], Make().Current);
    }

    /// <summary>Both directions count: while one of them lives, the old incarnation may still speak.</summary>
    [Fact]
    public void Open_NewIncarnationWhileTheOldIsLinked_LetInOnlyWhenItsLastLinkIsGone()
    {
        Roster roster = Make();
        RosterLink first = Link(roster, "b", 2);
        RosterLink second = Link(roster, "b", 2);

        Assert.Contains("only when that is gone", Refusal(roster, "b", 9), StringComparison.Ordinal);
        roster.Close(first);
        Assert.Contains("only when that is gone", Refusal(roster, "b", 9), StringComparison.Ordinal);
        RosterLink third = Link(roster, "b", 2);
        roster.Close(second);
        roster.Close(third);

        Assert.Null(Refusal(roster, "b", 9));
    }

    /// <summary>Asking and linking are one step: of two that come at once, each while the other is not linked, one is let in.</summary>
    [Fact]
    public void Open_TwoNewIncarnationsAtOnce_OnlyTheFirst()
    {
        Roster roster = Make();

        Assert.Null(Refusal(roster, "b", 9));

        Assert.Contains("only when that is gone", Refusal(roster, "b", 10), StringComparison.Ordinal);
        Assert.Equal([1UL, 9, 3], roster.Current);
    }

    [Fact]
    public void Open_NewIncarnationWhileAnotherMemberIsLinked_LetIn()
    {
        Roster roster = Make();
        Link(roster, "d", 3);

        Assert.Null(Refusal(roster, "b", 9));
    }

    /// <summary>Who is refused for its boot has not taken anybody's place.</summary>
    [Fact]
    public void Open_RefusedForAnotherReason_NothingIsReplacedOrLinked()
    {
        Roster roster = Make();

        Assert.Equal("an old copy", roster.Open("b", 9, () => "an old copy", Ignore, out RosterLink? link));

        Assert.Null(link);
        Assert.Equal([1UL, 2, 3], roster.Current);
        Assert.Null(_open.ReadDocument(Roster.DocumentName));
        Assert.Null(Refusal(roster, "b", 10));
    }

    [Fact]
    public void Open_ThisNodesOwnNameWithAnotherIncarnation_Refused()
    {
        Roster roster = Make();

        Assert.Contains("this node is 'a' itself", Refusal(roster, "a", 9), StringComparison.Ordinal);
        Assert.Equal([1UL, 2, 3], roster.Current);
    }

    /// <summary>What the log has not taken away is still there when the lost directory turns up again.</summary>
    [Fact]
    public void Open_NamedIncarnationAfterANewcomerHasGone_LetInAgainAndTheNewcomerNeverMore()
    {
        Roster roster = Make();
        roster.Close(Link(roster, "b", 9));

        roster.Close(Link(roster, "b", 2));

        Assert.Contains("superseded", Refusal(roster, "b", 9), StringComparison.Ordinal);
    }

    [Fact]
    public void Open_OneNewcomerAfterTheOther_OnlyTheLastCounts()
    {
        Roster roster = Make();
        roster.Close(Link(roster, "b", 9));
        roster.Close(Link(roster, "b", 10));

        Roster again = Make();

        Assert.Contains("superseded", Refusal(again, "b", 9), StringComparison.Ordinal);
        Assert.Null(Refusal(again, "b", 10));
    }

    [Fact]
    public void Decided_AnotherIsNamed_TheOldOneIsCutAndRefusedForGoodAlsoAfterARestart()
    {
        Roster roster = Make();
        string? cut = null;
        Assert.Null(roster.Open("b", 2, () => null, reason => cut = reason, out RosterLink? link));

        roster.Decided(new ConfigurationId(2), Named(9));

        Assert.Contains("superseded", cut, StringComparison.Ordinal);
        roster.Close(link!);
        Assert.Contains("superseded", Refusal(roster, "b", 2), StringComparison.Ordinal);
        Assert.Contains("superseded", Refusal(Make(), "b", 2), StringComparison.Ordinal);
        Assert.Equal([1UL, 9, 3], Make().Current);
        Assert.Null(Refusal(roster, "b", 9));
    }

    [Fact]
    public void Decided_TheNewcomerThatIsLinkedIsNamed_KeepsItsLink()
    {
        Roster roster = Make();
        Assert.Null(roster.Open("b", 9, () => null, reason => Assert.Fail(reason), out _));

        roster.Decided(new ConfigurationId(2), Named(9));

        Assert.Contains("superseded", Refusal(roster, "b", 2), StringComparison.Ordinal);
        Assert.Equal([1UL, 9, 3], roster.Current);
    }

    /// <summary>A node that was away through two replacements may meet the second successor before its log tells it of the first.</summary>
    [Fact]
    public void Decided_AnEarlierConfigurationThanWhatIsLinked_TheNewcomerStays()
    {
        Roster roster = Make();
        Assert.Null(roster.Open("b", 10, () => null, reason => Assert.Fail(reason), out _));

        roster.Decided(new ConfigurationId(2), Named(9));
        Assert.Equal([1UL, 10, 3], roster.Current);
        roster.Decided(new ConfigurationId(3), Named(10));

        Assert.Equal([1UL, 10, 3], roster.Current);
        Assert.Contains("superseded", Refusal(roster, "b", 9), StringComparison.Ordinal);
    }

    /// <summary>The same node, misled: the first successor's directory came to it after the second one's. The log puts that right.</summary>
    [Fact]
    public void Decided_NamesOneThatALinkHadSuperseded_ItCountsAgain()
    {
        Roster roster = Make();
        roster.Close(Link(roster, "b", 10));
        string? cut = null;
        Assert.Null(roster.Open("b", 9, () => null, reason => cut = reason, out RosterLink? link));
        Assert.Contains(10UL, roster.State.Superseded);

        roster.Decided(new ConfigurationId(2), Named(9));
        Assert.Null(cut);
        roster.Decided(new ConfigurationId(3), Named(10));

        Assert.NotNull(cut);
        roster.Close(link!);
        Assert.Null(Refusal(roster, "b", 10));
    }

    [Fact]
    public void Decided_ConfigurationThatIsKnown_ChangesNothing()
    {
        Roster roster = Make();
        roster.Decided(new ConfigurationId(3), Named(9));

        roster.Decided(new ConfigurationId(2), Named(10));
        roster.Decided(new ConfigurationId(3), Named(10));

        Assert.Equal([1UL, 9, 3], roster.Current);
        Assert.Null(Refusal(roster, "b", 9));
    }

    [Fact]
    public void Decided_ThisNodeIsNotNamedAnyMore_ItsOwnIncarnationStaysItsOwn()
    {
        Roster roster = Make();

        roster.Decided(new ConfigurationId(2), [new Member(new ReplicaId(9), 1, "a", 99)]);

        Assert.Equal([1UL, 2, 3], roster.Current);
    }

    /// <summary>What could not be written must not count: after a restart the old incarnation would be let in beside the new one.</summary>
    [Fact]
    public void Open_TheDocumentCannotBeWritten_TheOldIncarnationStays()
    {
        Roster roster = Make();
        // A directory where the document belongs: it cannot be put there.
        System.IO.Directory.CreateDirectory(Path.Combine(_directory.Path, Roster.DocumentName + ".dike"));

        Assert.ThrowsAny<IOException>(() => Refusal(roster, "b", 9));

        Assert.Equal([1UL, 2, 3], roster.Current);
        Assert.Null(Refusal(roster, "b", 2));
    }

    [Fact]
    public void Decided_NoSpaceForTheDocument_CountsAtOnceAndIsWrittenLater()
    {
        var disk = new FullDisk();
        using DataDirectory directory = DataDirectory.Open(Path.Combine(_directory.Path, "full"), disk);
        var roster = new Roster(directory, Cluster, Self);
        disk.IsFull = true;

        roster.Decided(new ConfigurationId(2), Named(9));
        roster.WriteLate();

        Assert.Contains("superseded", Refusal(roster, "b", 2), StringComparison.Ordinal);
        Assert.Throws<DiskFullException>(() => Refusal(roster, "d", 8));
        Assert.Equal([1UL, 2, 3], new Roster(directory, Cluster, Self).Current);
        disk.IsFull = false;
        roster.WriteLate();
        Assert.Equal([1UL, 9, 3], new Roster(directory, Cluster, Self).Current);
    }

    [Fact]
    public void Adopt_WhatOthersKnow_CountsFromTheFirstStart()
    {
        RosterState known = RosterState.Founded(Cluster) with { Configuration = new ConfigurationId(4), Named = [1, 9, 3], Current = [1, 9, 3], Superseded = [2, 8] };

        Roster.Adopt(_open, known);

        var roster = new Roster(_open, Cluster, new NodeIdentity("d", 33, 1));
        Assert.Equal([1UL, 9, 33], roster.Current);
        Assert.Contains("superseded", Refusal(roster, "b", 2), StringComparison.Ordinal);
        Assert.Contains("superseded", Refusal(roster, "b", 8), StringComparison.Ordinal);
    }

    [Fact]
    public void Constructor_ThisNodeCameBackEmpty_ItsOwnIncarnationCounts() =>
        Assert.Equal([1UL, 99, 3], new Roster(_open, Cluster, new NodeIdentity("b", 99, 1)).Current);

    [Fact]
    public void Constructor_DocumentOfAnotherFormat_Refused()
    {
        _open.WriteDocument(Roster.DocumentName, [9, 0, 0, 0, 0, 0, 0, 0, 0]);

        Assert.Contains("format 9", Assert.Throws<InvalidFrameException>(Make).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Constructor_DocumentOfAClusterOfAnotherSize_Refused()
    {
        var alone = new ClusterMembership(Cluster.ClusterId, "c", [Cluster.Members[0]]);
        var output = new ArrayBufferWriter<byte>();
        RosterState.Founded(alone).Write(new WireWriter(output));
        _open.WriteDocument(Roster.DocumentName, output.WrittenSpan);

        Assert.Contains("1 places", Assert.Throws<InvalidFrameException>(Make).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Close_Twice_BreaksAnInvariant()
    {
        Roster roster = Make();
        RosterLink link = Link(roster, "b", 2);
        roster.Close(link);

        Assert.Throws<InvariantViolatedException>(() => roster.Close(link));
    }

    public void Dispose()
    {
        _open.Dispose();
        _directory.Dispose();
    }

    private static void Ignore(string reason) => Assert.Fail(reason);

    private static ImmutableArray<Member> Named(ulong incarnationOfB) =>
        [new Member(new ReplicaId(1), 3, "a", 1), new Member(new ReplicaId(7), 2, "b", incarnationOfB), new Member(new ReplicaId(3), 1, "d", 3)];

    private static string? Refusal(Roster roster, string name, ulong incarnation) => roster.Open(name, incarnation, () => null, Ignore, out _);

    private static RosterLink Link(Roster roster, string name, ulong incarnation)
    {
        Assert.Null(roster.Open(name, incarnation, () => null, Ignore, out RosterLink? link));
        return link!;
    }

    private Roster Make() => new(_open, Cluster, Self);
}
