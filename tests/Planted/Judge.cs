namespace Dike.Planted;

/// <summary>Decides whether a check catches its bug. A run that meets its time limit proves nothing, because the machine may be busy.</summary>
/// <param name="run">Runs a check with the bug of an id, or without any.</param>
internal sealed class Judge(Func<Check, string?, Task<ProcessResult>> run)
{
    private readonly HashSet<Check> _passWithoutBugs = [];

    public async Task<BugResult> JudgeAsync(Bug bug)
    {
        var check = Check.Parse(bug.Check);
        ProcessResult planted = await run(check, bug.Id);
        if (planted.ExitCode is null)
        {
            return new BugResult(false, $"'{check}' does not end in time.");
        }

        if (check.FailureIn(planted) is not { } failure)
        {
            return new BugResult(false, $"'{check}' passes with the bug.");
        }

        Check control = check.Through(planted);
        if (!_passWithoutBugs.Contains(control))
        {
            ProcessResult clean = await run(control, null);
            if ((clean.ExitCode is null ? "It does not end in time." : control.FailureIn(clean)) is { } anyway)
            {
                return new BugResult(false, $"'{control}' fails without any bug: {anyway}");
            }

            _passWithoutBugs.Add(control);
        }

        return new BugResult(true, failure);
    }
}
