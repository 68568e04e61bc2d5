using System.IO.Compression;
using System.Net.Http.Headers;
using System.Text;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class MiddlewareTests
{
    private static readonly (string, string) Stream = ("Accept", "text/event-stream");

    [Theory]
    [InlineData("policy")]
    [InlineData("attribute")]
    [InlineData("base")]
    public async Task OutputCache_KeepsReads_AndLeavesStreamsAlone(string kind)
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.UseOutputCache();
                IEndpointConventionBuilder jars = web.MapDike<Jar>("/jars", api => api.Expose("Tip", "Read")).AllowAnonymous();
                _ = kind switch { "policy" => jars.CacheOutput(), "attribute" => jars.WithMetadata(new OutputCacheAttribute()), _ => jars };
            },
            services => services.AddOutputCache(cache => cache.AddBasePolicy(policy => policy.With(_ => kind == "base"))));

        using HttpResponseMessage before = await app.OpenAsync("/jars/a/read", null, Stream);
        Assert.Equal("200 '||0'", await app.SendAsync("/jars/a/read"));
        Assert.Equal("200 5", await app.SendAsync("/jars/a/tip", "{'amount':5}"));
        using HttpResponseMessage after = await app.OpenAsync("/jars/a/read", null, Stream);

        Assert.Equal("200 '||0'", await app.SendAsync("/jars/a/read"));
        Assert.Equal("data: \"||5\"", await FirstDataAsync(after));
        foreach ((string key, string other) in new[] { ("Ann", "ann"), ("a%2Fb", "a%252Fb") })
        {
            Assert.Equal("200 7", await app.SendAsync($"/jars/{key}/tip", "{'amount':7}"));
            Assert.Equal(("200 '||7'", "200 '||0'"), (await app.SendAsync($"/jars/{key}/read"), await app.SendAsync($"/jars/{other}/read")));
        }
    }

    [Fact]
    public async Task EndpointFilter_ChangesOrReplacesTheAnswer()
    {
        await using PurseApp app = await JarApp.StartAsync(web => web.MapDike<Jar>("/jars", api => api.Expose("Tip", "Read")).AllowAnonymous()
            .AddEndpointFilter(async (call, next) =>
            {
                object? result = await next(call);
                call.HttpContext.Response.Headers["X-After"] = "1";
                return call.HttpContext.Request.Path == "/jars/secret/read" ? Results.Text("hidden") : result;
            }));

        using HttpResponseMessage invalid = await app.OpenAsync("/jars/a/tip", "{'amount':-5}");

        Assert.Equal((400, true), ((int)invalid.StatusCode, invalid.Headers.Contains("X-After")));
        Assert.Equal("application/problem+json", invalid.Content.Headers.ContentType?.MediaType);
        Assert.Equal("200 5", await app.SendAsync("/jars/a/tip", "{'amount':5}"));
        Assert.Equal("200 hidden", await app.SendAsync("/jars/secret/read"));
        using HttpResponseMessage stream = await app.OpenAsync("/jars/a/read", null, Stream);
        Assert.Equal("data: \"||5\"", await FirstDataAsync(stream));
    }

    [SlowFact]
    public async Task InvalidRequest_WithAnIdempotencyKey_MayHaveRunBefore()
    {
        await using PurseApp app = await JarApp.StartAsync(web => web.MapDike<Jar>("/jars", api => api.Expose("Tip")).AllowAnonymous());

        Assert.Matches("^400 .*'outcome':'Unknown'", await app.SendAsync("/jars/a/tip", "{'amount':-5}", ("Idempotency-Key", "1")));
        Assert.Matches("^400 .*'outcome':'NotApplied'", await app.SendAsync("/jars/a/tip", "{'amount':-5}"));
    }

    [Fact]
    public async Task CompressedBody_ThatEndsAfterItsHeader_IsRefused()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.UseRequestDecompression();
                web.MapDike<Strongbox>("/boxes", api => api.Expose("Empty").SuppressWarning("Authorize")).AllowAnonymous();
            },
            services => services.AddRequestDecompression(),
            cluster => cluster.AddStateMachine<Strongbox>());
        using var header = new ByteArrayContent([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3]) { Headers = { ContentEncoding = { "gzip" } } };

        using HttpResponseMessage response = await app.Http.PostAsync("/boxes/a/empty", header, TestContext.Current.CancellationToken);

        Assert.Equal((400, 10), ((int)response.StatusCode, await app.Cluster.Client.Strongbox("a").ReadAsync()));
    }

    [Fact]
    public async Task RequestTimeout_Gets504WithTheOutcome()
    {
        var arrived = new TaskCompletionSource();
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.UseRequestTimeouts();
                web.Use(async (http, next) =>
                {
                    // Virtual time would end the call before a real timeout does.
                    await using CancellationTokenRegistration wait = http.RequestAborted.Register(arrived.SetResult);
                    await arrived.Task;
                    await next(http);
                });
                web.MapDike<Jar>("/jars", api => api.Expose("Tip")).AllowAnonymous().WithRequestTimeout(TimeSpan.FromMilliseconds(1));
            },
            services => services.AddRequestTimeouts());

        Assert.Matches("^504 .*'code':'Canceled','outcome':'NotApplied'", await app.SendAsync("/jars/a/tip", "{'amount':5}"));
    }

    [SlowFact]
    public async Task Errors_KeepTheHeadersOfMiddleware()
    {
        await using PurseApp app = await JarApp.StartAsync(web =>
        {
            web.Use((http, next) =>
            {
                http.Response.Headers["X-Correlation"] = "7";
                return next(http);
            });
            web.MapDike<Errand>("/errands", api => api.Expose("StartRun", "Cancel")).AllowAnonymous();
            web.MapPost("/own/{key}", (string key, HttpResponse response, IDikeClient dike) =>
            {
                response.Cookies.Append("session", "1");
                response.Headers.Location = "/made";
                return dike.Errand(key).CancelAsync();
            });
        });
        (int Status, string Url)[] cases =
            [(422, "/errands/a/cancel"), (400, "/errands/a/start"), (422, "/own/a"), (400, "/own/" + new string('k', 513))];

        await Assert.AllAsync(cases, async one =>
        {
            using HttpResponseMessage response = await app.OpenAsync(one.Url, "");
            Assert.Equal((one.Status, "7"), ((int)response.StatusCode, response.Headers.GetValues("X-Correlation").Single()));
            Assert.False(response.Headers.Contains("Set-Cookie") || response.Headers.Contains("Location"));
        });
    }

    [Fact]
    public async Task Body_IsReadInItsCharset_AndDecompressedOnlyByTheMiddleware()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.UseWhen(http => http.Request.Path.StartsWithSegments("/zip", StringComparison.Ordinal), zip => zip.UseRequestDecompression());
                web.MapDike<Jar>("/{zip}", api => api.Expose("Sign").SuppressWarning("zip")).AllowAnonymous();
            },
            services => services.AddRequestDecompression());
        const string Json = """{"tenant":"é","giver":""}""";
        byte[] damaged = [.. Enumerable.Repeat((byte)0xFE, 40)];

        Assert.Equal(204, await PostAsync("/plain/a", Encoding.Latin1.GetBytes(Json), "iso-8859-1"));
        Assert.Equal(204, await PostAsync("/plain/b", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Json)], "\"utf-16\""));
        Assert.Equal(204, await PostAsync("/plain/b", Encoding.UTF8.GetBytes(Json), coding: "utf-8"));
        Assert.Equal(204, await PostAsync("/zip/c", Zip(Json), coding: "gzip"));
        Assert.Equal(400, await PostAsync("/plain/d", Encoding.Latin1.GetBytes(Json), "us-ascii"));
        Assert.Equal(400, await PostAsync("/plain/d", Encoding.Latin1.GetBytes(Json)));
        Assert.Equal(415, await PostAsync("/plain/d", Encoding.Latin1.GetBytes(Json), "klingon"));
        Assert.Equal(415, await PostAsync("/plain/d", Zip(Json), coding: "gzip"));
        Assert.Equal(413, await PostAsync("/zip/d", Zip(Json.PadLeft(1 << 20)), coding: "gzip"));
        await Assert.AllAsync(["gzip", "br", "deflate"], async coding => Assert.Equal(400, await PostAsync("/zip/d", damaged, coding: coding)));
        Assert.Equal(["é||0", "é||0", "é||0"], await app.Cluster.Client.JarPartitions().ReadAsync().Select(one => one.Result).ToListAsync());

        async Task<int> PostAsync(string url, byte[] body, string? charset = null, string coding = "identity")
        {
            using var content = new ByteArrayContent(body);
            content.Headers.ContentType = new MediaTypeHeaderValue("application/json", charset);
            content.Headers.ContentEncoding.Add(coding);
            using HttpResponseMessage response = await app.Http.PostAsync(url + "/sign", content);
            return (int)response.StatusCode;
        }
    }

    [Fact]
    public async Task Body_PastALimit_Gets413_AndLaterCommandsRun()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.MapDike<Jar>("/jars", api => api.Expose("Count").MaxBodyBytes = 16 << 20).AllowAnonymous();
                web.MapDike<Jar>("/few", api => api.Expose("Count").MaxBodyTokens = 8).AllowAnonymous();
            },
            configure: options => options.Configure(node => node.Limits.MaxCommandBytes = 64 << 10));

        Assert.Matches("^413 .*NotApplied", await app.SendAsync("/jars/a/count", Coins(5_000)));
        Assert.Matches("^413 .*65536 bytes.*NotApplied", await app.SendAsync("/jars/a/count", Coins(5_000)));
        Assert.Matches("^413 .*1000000 values", await app.SendAsync("/jars/a/count", Coins(1_000_000)));
        Assert.Matches("^413 .*65536 bytes", await app.SendAsync("/jars/a/count", $"{{'{new string('x', 2 << 20)}':1}}"));
        Assert.Matches("^413 .*8 values", await app.SendAsync("/few/a/count", Coins(4)));
        Assert.Equal("200 3", await app.SendAsync("/few/a/count", Coins(3)));
        Assert.Equal("200 4000", await app.SendAsync("/jars/a/count", Coins(4_000)));

        static string Coins(int count) => $"{{'coins':[{string.Join(',', Enumerable.Repeat('0', count))}]}}";
    }

    internal static async Task<string> FirstDataAsync(HttpResponseMessage response)
    {
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        while (await reader.ReadLineAsync() is { } line)
        {
            if (line.StartsWith("data:", StringComparison.Ordinal))
            {
                return line;
            }
        }

        return "no event";
    }

    private static byte[] Zip(string text)
    {
        using var output = new MemoryStream();
        using (var zip = new GZipStream(output, CompressionLevel.Fastest))
        {
            zip.Write(Encoding.UTF8.GetBytes(text));
        }

        return output.ToArray();
    }
}
