namespace Dike.Release.Tests;

/// <summary>A node opens a killed directory only if its commands have the hashes under which they were logged.</summary>
public sealed class CodeHashesTests
{
    [Theory]
    [InlineData("ed5e1bf-code-hashes.txt")]
    [InlineData("3a05a94-code-hashes.txt")]
    public void CodeHashes_UnchangedMachines_AreThoseOfTheRelease(string file) =>
        Assert.Equal(File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Data", file)), BuildTexts.CodeHashes.TrimEnd('\n').Split('\n'));

    [Theory]
    [InlineData("3a05a94-club-hashes.txt")]
    public void CodeHashes_UnchangedWorkflowsAndExpiringMachines_AreThoseOfTheRelease(string file) =>
        Assert.Equal(File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Data", file)), ClubTexts.CodeHashes.TrimEnd('\n').Split('\n'));
}
