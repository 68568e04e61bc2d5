using Dike.Security;

namespace Dike.Node.Tests.Security;

public sealed class SecretFormatTests
{
    private const string Old = SecretTests.Old;
    private const string New = SecretTests.New;
    private const string Letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

    [Theory]
    [InlineData($"\"{Old}\"")]
    [InlineData($"\"{Old},{New}\"")]
    [InlineData($"'{Old}'")]
    [InlineData($"\"{Old}\",\"{New}\"")]
    [InlineData($"{Old},\"{New}\"")]
    [InlineData($"{Old}\"")]
    [InlineData($"[\"{Old}\",\"{New}\"]")]
    [InlineData($"[{Old}, {New}]")]
    [InlineData($"({Old},{New})")]
    [InlineData($"<{Old}>")]
    [InlineData($"{Old};{New}")]
    [InlineData($"{Old};")]
    [InlineData($"{Old}|{New}")]
    [InlineData($"{Old}\\n{New}")]
    public void MistypedList_IsRefused_WithoutQuotingIt(string list)
    {
        DikeNodeOptions options = new() { Cluster = { Secret = list } };

        string problem = OptionsCheck.Invalid(options)!;

        Assert.Matches("Dike:Cluster:Secret is .*quotes or brackets.*by commas", problem);
        Assert.DoesNotContain("hunter2", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    [InlineData("change-me-to-a-long-random-secret")]
    [InlineData("0123456789abcdef0123456789abcdef")]
    [InlineData("12345678901234567890123456789012")]
    [InlineData("abcdefghijklmnopqrstuvwxyz123456")]
    [InlineData("qwertyuiopasdfghjklzxcvbnm123456")]
    [InlineData("x7Qa!x7Qa!x7Qa!x7Qa!x7Qa!x7Qa!x7Qa!")]
    [InlineData("P@ssw0rdP@ssw0rdP@ssw0rdP@ssw0rd")]
    [InlineData("correcthorsebatterystapleandmore")]
    [InlineData("ThisIsMySuperSecretKeyForDike2024!")]
    [InlineData("REPLACE_WITH_YOUR_CLUSTER_SECRET_HERE")]
    [InlineData("your-256-bit-secret-goes-here-ok")]
    [InlineData("my.production.cluster.secret.2027")]
    [InlineData("my+super+secret+key+for+jwt+token+auth")]
    [InlineData("dies-ist-ein-sehr-geheimes-passwort")]
    [InlineData("00000000-0000-0000-0000-000000000000")]
    public void GuessableSecret_IsRefused_AlsoBesideAGoodOne(string secret)
    {
        foreach (string list in (string[])[secret, $"{New},{secret}"])
        {
            (string fault, string fix) = SecretFormat.Refuse(list)!.Value;

            Assert.Contains("easy to guess", fault, StringComparison.Ordinal);
            Assert.Contains("first rotate", fix, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("0123456789abcdef", 32)]
    [InlineData("0123456789ABCDEF", 64)]
    [InlineData("0123456789abcdef", 512)]
    [InlineData(Letters, 32)]
    [InlineData($"{Letters}+/", 44)]
    [InlineData($"{Letters}-_.{{}}~()*+!?;:#%&@^=", 32)]
    public void GeneratedSecret_IsTaken(string alphabet, int length)
    {
        var random = new Random(1);

        Assert.All(Enumerable.Range(0, 1_000), _ => Assert.Null(SecretFormat.Refuse(random.GetString(alphabet, length))));
    }

    [Fact]
    public void Uuid_IsTaken()
    {
        var random = new Random(1);

        Assert.All(Enumerable.Range(0, 1_000), _ => Assert.Null(SecretFormat.Refuse($"{Guid.Parse(random.GetHexString(32))}")));
    }
}
