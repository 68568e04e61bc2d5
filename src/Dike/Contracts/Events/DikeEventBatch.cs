namespace Dike;

/// <summary>The next events of a feed.</summary>
/// <param name="Events">In order for each key. Empty if only the cursor has moved.</param>
/// <param name="Cursor">Continues the same feed after them.</param>
public sealed record DikeEventBatch(IReadOnlyList<DikeEvent> Events, string Cursor);
