namespace Dike.Workflows;

/// <summary>The block of an await. The two differ only in a round that <see cref="TaskRunner.ReplaysGuesses"/>.</summary>
/// <param name="Replayed">For all that a replay decides by itself, and so must decide alike every time.</param>
/// <param name="Checked">Where the await stands in the code.</param>
internal readonly record struct AwaitPlace(BlockKind Replayed, BlockKind Checked)
{
    public static AwaitPlace Forward => default;

    public static AwaitPlace Compensation => new(BlockKind.Compensation, BlockKind.Compensation);
}
