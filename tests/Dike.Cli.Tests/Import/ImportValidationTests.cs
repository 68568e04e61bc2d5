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
    public async Task RuleThatNeedsCode_IsRefusedByName_AndTheOthersStillApplyWithoutIt()
    {
        DikeImportOptions cards = Gifts with { Command = "Register" };
        const string Rows = "key,email\nann,x";

        await RefusesAsync("Nothing was sent.*DonorCard.Again: it has the validation Compare.*--unchecked Compare", Rows, cards);
        await RefusesAsync(
            "(?s)Line 2: card.city: The City field is required.*Line 2, column 2 .email.: The Email", Rows, cards with { Unchecked = ["Compare"] });
        Assert.Equal(1, (await ImportAsync(Rows, cards with { SkipValidation = true })).Applied);
    }

    [Fact]
    public async Task TypeWithCode_IsRefusedByName_AndBothWaysOutWork()
    {
        DikeImportOptions pledges = Gifts with { Command = "Promise" };
        const string Refusal = "Nothing was sent.*Pledge: its constructor has code.*--unchecked Pledge";

        await RefusesAsync(Refusal, "key,cents\nann,-500", pledges);
        await RefusesAsync(Refusal, "key,cents\nann,-500", pledges with { SkipValidation = true, Unchecked = ["Other"] });
        DikeImportResult byHandler = await ImportAsync("key,cents\nann,-500\nann,5", pledges with { Command = "PromiseCents" });
        await ImportAsync("key,cents\nann,7", pledges with { Unchecked = ["Pledge"] });

        Assert.Equal((1, 1), (byHandler.Applied, byHandler.Rejected));
        Assert.Equal(12, await Cluster.Client.Donor("ann").TotalAsync(Token));
    }
}
