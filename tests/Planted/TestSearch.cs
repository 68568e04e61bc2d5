namespace Dike.Planted;

/// <summary>
/// Looks for a test that fails with a bug and passes without. Each program is run once without, when it is first needed; what fails there catches nothing.
/// </summary>
/// <param name="run">Runs a program.</param>
internal sealed class TestSearch(TestRunner run)
{
    private readonly SortedDictionary<string, IReadOnlyCollection<string>> _failing = new(StringComparer.Ordinal);

    /// <summary>The tests that fail without any bug.</summary>
    public IReadOnlyList<string> BaselineFailures => [.. _failing.Values.SelectMany(failing => failing).Distinct(StringComparer.Ordinal)];

    /// <summary>The first test that catches the bug, or null.</summary>
    /// <exception cref="CatalogueException">A program does not run to its end without any bug.</exception>
    public async Task<string?> SearchAsync(Bug bug, IEnumerable<TestProgram> programs, CancellationToken cancellationToken)
    {
        foreach (TestProgram program in programs)
        {
            string name = program.ToString();
            if (!_failing.TryGetValue(name, out IReadOnlyCollection<string>? failing))
            {
                failing = await run(null, program, cancellationToken)
                    ?? throw new CatalogueException($"'{name}' does not run to its end without any bug.");
                _failing.Add(name, failing);
            }

            // One failure is enough, and each further one may wait for its timeout.
            TestProgram untilFailure = program with { Arguments = [.. program.Arguments, "-stopOnFail", .. Filter("-method-", failing)] };
            IReadOnlyCollection<string>? failed = await run(bug, untilFailure, cancellationToken);
            if (failed is null)
            {
                return $"{program.Project} (did not end)";
            }

            string[] caught = [.. failed.Where(test => !failing.Contains(test))];
            TestProgram alone = program with { Arguments = [.. Filter("-method", caught)] };
            if (caught.Length > 0 && await run(bug, alone, cancellationToken) is { } again && caught.FirstOrDefault(again.Contains) is { } confirmed)
            {
                // Twice, because the tests of sockets and threads may fail on a busy machine without any bug.
                return confirmed;
            }
        }

        return null;
    }

    private static IEnumerable<string> Filter(string option, IEnumerable<string> tests) =>
        tests.SelectMany(test => new[] { option, test.Split('(')[0] });
}
