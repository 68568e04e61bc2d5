namespace Dike.Release.Tests;

/// <summary>A node opens a killed directory only if its commands have the hashes under which they were logged.</summary>
public sealed class CodeHashesTests
{
    [Theory]
    [InlineData("ed5e1bf-code-hashes.txt")]
    [InlineData("3a05a94-code-hashes.txt")]
    [InlineData("61086c1-code-hashes.txt")]
    [InlineData("7b06f86-code-hashes.txt")]
    public void CodeHashes_UnchangedMachines_AreThoseOfTheRelease(string file) =>
        Assert.Equal(File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Data", file)), BuildTexts.CodeHashes.TrimEnd('\n').Split('\n'));

    [Theory]
    [InlineData("3a05a94-club-hashes.txt")]
    [InlineData("61086c1-club-hashes.txt")]
    [InlineData("7b06f86-club-hashes.txt")]
    public void CodeHashes_UnchangedWorkflowsAndExpiringMachines_AreThoseOfTheRelease(string file) =>
        Assert.Equal(File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Data", file)), ClubTexts.CodeHashes.TrimEnd('\n').Split('\n'));

    [Theory]
    [InlineData("61086c1-fair-hashes.txt")]
    [InlineData("7b06f86-fair-hashes.txt")]
    public void CodeHashes_UnchangedRulesTicketsAndUpdates_AreThoseOfTheRelease(string file) => AssertRecorded(file, FairTexts.CodeHashes);

    [Theory]
    [InlineData("7b06f86-market-hashes.txt")]
    public void CodeHashes_UnchangedProcedures_AreThoseOfTheRelease(string file) => AssertRecorded(file, MarketTexts.CodeHashes);

    /// <summary>A changed schema counts as a changed machine, and a node refuses that in a build which also upgrades Dike.</summary>
    [Fact]
    public void Schemas_UnchangedMachines_AreThoseOfTheLastRelease()
    {
        AssertRecorded("7b06f86-schemas.txt", BuildTexts.Schemas);
        AssertRecorded("7b06f86-former-schemas.txt", BuildTexts.FormerSchemas);
        AssertRecorded("7b06f86-fair-schemas.txt", FairTexts.Schemas);
        AssertRecorded("7b06f86-market-schemas.txt", MarketTexts.Schemas);
    }

    private static void AssertRecorded(string file, string text) =>
        Assert.Equal(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Data", file)), text);
}
