using Dike.Testing;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

public sealed class ImportValidationTests : ImportTest
{
    private DikeImportOptions Gifts => Visits with { Ring = "Donor", Command = "Give" };

    public override async ValueTask InitializeAsync() => Cluster = await DikeTestCluster.StartAsync<Donor>(nodes: 1);

    [Theory]
    [InlineData("key,amount\nann,5\nbob,-500\ncy,x", "(?s)2 faults.*Line 3, column 2 .amount.: The field amount must be between 1 and 100.*Line 4")]
    [InlineData("{\"key\":\"ann\",\"amount\":5}\n{\"key\":\"bob\",\"amount\":101}", "Line 2, .*between 1 and 100")]
    public async Task RowThatBreaksARule_IsAFault_UnlessValidationIsSkipped(string text, string pattern)
    {
        await RefusesAsync(pattern, text, Gifts);
        Assert.Equal(0, await Cluster.Client.Donor("ann").TotalAsync(Token));

        Assert.Equal(2, (await ImportAsync(text.Replace("\ncy,x", "", StringComparison.Ordinal), Gifts with { SkipValidation = true })).Applied);
    }

    [Fact]
    public async Task MembersOfTheOnlyParameter_AreChecked_AndOtherRulesAreNamed()
    {
        List<string> warnings = [];
        DikeImportOptions cards = Gifts with { Command = "Register", OnWarning = warnings.Add };

        await RefusesAsync("(?s)Line 2: card.city: The City field is required.*Line 2, column 2 .email.: The Email", "key,email\nann,x", cards);

        Assert.Equal(["The validation Compare of DonorCard.Again is not applied to the rows."], warnings);
    }
}
