namespace Dike.Release.Tests;

/// <summary>A node opens a killed directory only if its commands have the hashes under which they were logged.</summary>
public sealed class CodeHashesTests
{
    [Theory]
    [InlineData("ed5e1bf-code-hashes.txt")]
    [InlineData("3a05a94-code-hashes.txt")]
    [InlineData("61086c1-code-hashes.txt")]
    public void CodeHashes_UnchangedMachines_AreThoseOfTheRelease(string file) =>
        Assert.Equal(File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Data", file)), BuildTexts.CodeHashes.TrimEnd('\n').Split('\n'));

    [Theory]
    [InlineData("3a05a94-club-hashes.txt")]
    [InlineData("61086c1-club-hashes.txt")]
    public void CodeHashes_UnchangedWorkflowsAndExpiringMachines_AreThoseOfTheRelease(string file) =>
        Assert.Equal(File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Data", file)), ClubTexts.CodeHashes.TrimEnd('\n').Split('\n'));

    [Theory]
    [InlineData("61086c1-fair-hashes.txt")]
    public void CodeHashes_UnchangedRulesTicketsAndUpdates_AreThoseOfTheRelease(string file) => AssertRecorded(file, FairTexts.CodeHashes);

    /// <summary>A changed schema counts as a changed machine, and a node refuses that in a build which also upgrades Dike.</summary>
    [Fact]
    public void Schemas_UnchangedMachines_AreThoseOfTheLastRelease()
    {
        AssertRecorded("61086c1-schemas.txt", BuildTexts.Schemas);
        AssertRecorded("61086c1-former-schemas.txt", BuildTexts.FormerSchemas);
        AssertRecorded("61086c1-fair-schemas.txt", FairTexts.Schemas);
    }

    private static void AssertRecorded(string file, string text) =>
        Assert.Equal(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Data", file)), text);
}
