using Dike.Compatibility;

namespace Dike.Workflows;

/// <summary>Answers <see cref="WorkflowContext.Patched"/> during one replay. The first answer for a name holds for the whole round.</summary>
internal sealed class PatchDecisions(WorkflowReplay replay, WorkflowOutline outline)
{
    /// <summary>A constant, because it decides results.</summary>
    private const int MaxNames = 100;

    private readonly CodeStamp? _recorded = replay.History.Stamp;
    private readonly List<(string Name, bool IsTaken)> _reached = [];

    /// <summary>A patch that the code no longer reaches is forgotten.</summary>
    public (string Name, bool IsTaken)[] Reached => [.. _reached];

    /// <param name="name">The patch.</param>
    /// <param name="isNew">Whether no code has run this far before.</param>
    public bool Decide(string name, bool isNew)
    {
        if (Find(_reached, name) is { } known)
        {
            return known;
        }

        if (!WorkflowOutline.IsPatchName(name))
        {
            throw new ArgumentException("The name of a patch has 1 to 100 ASCII letters, digits, dots, hyphens and underscores.", nameof(name));
        }

        if (_reached.Count == MaxNames)
        {
            throw new InvalidOperationException("A workflow can reach 100 patches. Give each patch a constant name.");
        }

        if (isNew && !replay.History.CanRecordPatches)
        {
            replay.Fault = "Patched needs feature level 7. Retry it once 'dike status' shows that level";
        }

        bool isTaken = isNew || (Find(_recorded?.Patches ?? [], name) ?? HadNewBranch(name));
        _reached.Add((name, isTaken));
        return isTaken;
    }

    private static bool? Find(IReadOnlyList<(string Name, bool IsTaken)> patches, string name)
    {
        for (int index = 0; index < patches.Count; index++)
        {
            if (patches[index].Name == name)
            {
                return patches[index].IsTaken;
            }
        }

        return null;
    }

    /// <summary>
    /// Whether the instance's last code had the new branch, although it has recorded no answer. Either that code no longer had the patch, and is
    /// rolled back, or the instance has failed before the patch, and has only collected the event that leads to it.
    /// </summary>
    private bool HadNewBranch(string name) => _recorded?.Matching(outline).Any(variant => outline.Takes(variant, name) == true) == true;
}
