using Dike.Node.Groups.Poison;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>Keeps what a start must know of each group, durably and apart from the journal: the mark of what it is applying, written only after an unclean start, and whether it was refuted.</summary>
internal interface IMarkStore
{
    /// <summary>How the process that ran this group before ended.</summary>
    /// <exception cref="LogDamagedException">What was noted of a difference cannot be read.</exception>
    /// <exception cref="InvalidFrameException">Another release has noted it.</exception>
    GroupStart Read(GroupId group);

    /// <summary>Writes a mark in place of the one before and, unless it is none, posts <see cref="MarkSaved"/> once it is durable. That may take until a full disk has space.</summary>
    void Save(GroupId group, ApplyMark mark);

    /// <summary>Notes durably that this node's replica of a group was found to differ from the majority: <see cref="GroupStart.Refutation"/> of every later start.</summary>
    void SaveRefutation(GroupId group, string evidence);

    /// <summary>Forgets what is noted of a replica that was deleted.</summary>
    void Clear(GroupId group) => Save(group, ApplyMark.None);
}
