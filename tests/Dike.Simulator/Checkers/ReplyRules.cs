namespace Dike.Testing.Checkers;

/// <summary>
/// The reply delegates of a run: what one does outside of the group cannot be taken back, so none is started again, whatever becomes of the process that ran it. Owned by whoever
/// sees them start.
/// </summary>
internal sealed class ReplyRules
{
    private readonly Dictionary<(int Group, CommandId Command), int> _starts = [];

    public string? OnStarted(int group, CommandId command)
    {
        int starts = _starts[(group, command)] = _starts.GetValueOrDefault((group, command)) + 1;
        return starts == 1 ? null : $"The reply delegate of {command} was started {starts} times.";
    }
}
