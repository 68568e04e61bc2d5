namespace Dike;

/// <summary>An event feed cannot continue from a cursor without a gap, or a watch would go back. Start over from current values.</summary>
public sealed class DikeCursorException : DikeException
{
    internal DikeCursorException(DikeCursorProblem problem, string message)
        : base(DikeErrorCode.Cursor, Outcome.NotApplied, false, CommandId.None, message) => Problem = problem;

    /// <summary>What is wrong with the cursor.</summary>
    public DikeCursorProblem Problem { get; }
}
