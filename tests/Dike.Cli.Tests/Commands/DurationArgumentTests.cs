using Dike.Cli.Calls;
using Dike.Compatibility;
using Dike.Json;

namespace Dike.Cli.Tests.Commands;

public sealed class DurationArgumentTests
{
    [Theory]
    [InlineData("48d", "^$")]
    [InlineData("48:00:00", "delay is '48:00:00', which means 48 days")]
    public void Days_WrittenLikeHours_Warn(string text, string warning)
    {
        ContractSheet sheet = new ContractSet("M command Wait | 00000001 | (delay: TimeSpan) | void").Sheets.Single();
        using var warnings = new StringWriter();

        byte[] bytes = new CallArguments(new(sheet), warnings).Encode(sheet.Methods.Single(), [text]);

        Assert.Equal(ScalarWriter.Bytes(TimeSpan.FromDays(48).Ticks), bytes);
        Assert.Matches(warning, warnings.ToString());
    }
}
