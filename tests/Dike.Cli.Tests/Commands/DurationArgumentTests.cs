using Dike.Cli.Calls;
using Dike.Compatibility;
using Dike.Json;

namespace Dike.Cli.Tests.Commands;

public sealed class DurationArgumentTests
{
    [Fact]
    public void Days_WrittenLikeHours_AreRefused()
    {
        ContractSheet sheet = new ContractSet("M command Wait | 00000001 | (delay: TimeSpan) | void").Sheets.Single();
        var arguments = new CallArguments(new(sheet));

        var error = Assert.Throws<UsageException>(() => arguments.Encode(sheet.Methods.Single(), ["48:00:00"]));

        Assert.Matches("delay.*'48:00:00', which means 48 days", error.Message);
        Assert.Equal(ScalarWriter.Bytes(TimeSpan.FromDays(48).Ticks), arguments.Encode(sheet.Methods.Single(), ["48d"]));
    }
}
