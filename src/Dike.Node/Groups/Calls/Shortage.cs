namespace Dike.Node.Groups;

/// <summary>Why a group takes no commands although it is led: they could not be stored.</summary>
/// <param name="Reason">Which disks are full, for the caller.</param>
/// <param name="IsPassing">Whether a member that has space is about to lead instead: the caller should ask again soon.</param>
internal sealed record Shortage(string Reason, bool IsPassing);
