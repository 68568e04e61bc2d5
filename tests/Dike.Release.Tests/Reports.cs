namespace Dike.Release.Tests;

internal static class Reports
{
    public static void AssertSameLines(string[] recorded, string[] actual)
    {
        // xUnit would show only the start of the first line that differs.
        string[] differences = [.. recorded.Except(actual).Select(line => $"- {line}"), .. actual.Except(recorded).Select(line => $"+ {line}")];
        Assert.True(differences.Length == 0, $"The release's report (-) and this build's (+) differ:\n{string.Join('\n', differences)}");
        Assert.Equal(recorded, actual);
    }
}
