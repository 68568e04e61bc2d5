using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class IdempotencyHeaderTests
{
    [Theory]
    [InlineData("d1", "d1")]
    [InlineData("\"d1\"", "d1")]
    [InlineData("\"a, b\"", "a, b")]
    public async Task Key_IsReadWithoutItsQuotes(string header, string key) => Assert.Equal($"200 {key}", await SendAsync(header));

    [Theory]
    [InlineData("missing")]
    [InlineData("several", "d1", "d1")]
    [InlineData("several", "d1, d1")]
    [InlineData("malformed", "\"d1\", \"d1\"")]
    [InlineData("malformed", "\"\"")]
    [InlineData("malformed", "\"")]
    [InlineData("malformed", "\"d1\";v=1")]
    [InlineData("malformed", "a\\b")]
    [InlineData("malformed", "é")]
    [InlineData("(missing|malformed)", "")]
    public async Task BadHeader_Gets400WithTheReason(string reason, params string[] values) =>
        Assert.Matches($"^400 .*Idempotency-Key .*{reason}.*NotApplied", await SendAsync(values));

    [Fact]
    public async Task Key_HasAtMost255Characters()
    {
        Assert.Matches("^200", await SendAsync($"\"{new string('k', 255)}\""));
        Assert.Matches("^400 .*1 to 255", await SendAsync(new string('k', 256)));
    }

    private static async Task<string> SendAsync(params string[] values)
    {
        await using WebApplication app = await TestApp.StartAsync(
            "Production",
            services => services.AddDikeProblemDetails(),
            web => web.Run(http => http.Response.WriteAsync(http.Request.GetDikeIdempotencyKey())));
        HttpContext answer = await app.GetTestServer().SendAsync(http => http.Request.Headers["Idempotency-Key"] = values);
        using var body = new StreamReader(answer.Response.Body);
        return $"{answer.Response.StatusCode} {await body.ReadToEndAsync()}";
    }
}
