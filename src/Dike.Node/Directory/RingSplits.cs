using System.Collections.Immutable;

namespace Dike.Node.Directory;

/// <summary>
/// What the directory keeps of splits. Part of its state from the first one, which needs <see cref="Dike.Wire.FeatureLevels.Splits"/>.
/// </summary>
/// <param name="Last">The one that is under way, or else the last one. A cluster splits one ring at a time.</param>
/// <param name="Earlier">The layouts that the existing rings had before their splits, oldest first.</param>
internal sealed record RingSplits(RingSplit Last, ImmutableArray<EarlierLayout> Earlier);

internal sealed record EarlierLayout(string Ring, int FirstGroup, int Partitions);

/// <summary>One split. Each child is founded by the members of its parent, so a change of those cancels it.</summary>
/// <param name="Id">The version of the directory that first had it.</param>
/// <param name="Ring">The ring.</param>
/// <param name="FirstParent">The ring's first group before the split.</param>
/// <param name="Parents">Its count then.</param>
/// <param name="FirstChild">Its first group after the split. These numbers are taken even if it is cancelled.</param>
/// <param name="Children">Its count then.</param>
internal sealed record RingSplit(long Id, string Ring, int FirstParent, int Parents, int FirstChild, int Children)
{
    /// <summary>
    /// The configuration in which a child starts. A founder that lacks its copy opens an empty replica in the one before, where no quorum
    /// ever votes, and catches up like any member that has missed a change of configuration.
    /// </summary>
    public const uint ChildConfiguration = 2;

    public DikeSplitPhase Phase { get; init; }

    /// <inheritdoc cref="Groups.SplitOrder.ClosesAt"/>
    public long ClosesAt { get; init; }

    /// <inheritdoc cref="Groups.SplitOrder.Index"/>
    public long Index { get; init; }

    /// <summary>Why it was cancelled.</summary>
    public string Reason { get; init; } = "";

    public bool IsUnderWay() => Phase < DikeSplitPhase.Done;

    public int Factor() => Children / Parents;

    public bool HasParent(int group) => group >= FirstParent && group < FirstParent + Parents;

    public bool HasChild(int group) => group >= FirstChild && group < FirstChild + Children;

    public int FirstChildOf(int parent) => FirstChild + ((parent - FirstParent) * Factor());

    public RingSplit Cancel(string reason) => this with { Phase = DikeSplitPhase.Cancelled, Reason = reason };
}
