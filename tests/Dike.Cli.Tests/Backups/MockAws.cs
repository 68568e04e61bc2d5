using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Dike.Cli.Tests.Backups;

/// <summary>STS, SSO and an empty bucket on one loopback port. As a proxy it refuses everything, so no request can leave the machine.</summary>
internal sealed class MockAws : IAsyncDisposable
{
    /// <summary>The access key in all credentials that it issues.</summary>
    public const string IssuedKey = "ISSUEDBYTHEMOCK";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _serving;

    public MockAws()
    {
        _listener.Start();
        Url = $"http://{_listener.LocalEndpoint}";
        _serving = ServeAsync(_stop.Token);
    }

    public string Url { get; }

    /// <summary>Each request's head and body.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>The version of every object, or null for a bucket without versioning.</summary>
    public string? Version { get; init; }

    /// <summary>The status with which it answers the delete of a version.</summary>
    public string VersionDelete { get; init; } = "204 No Content";

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _listener.Dispose();
        _stop.Dispose();
    }

    private static string Ok(string body) => $"200 OK\r\nContent-Length: {body.Length}\r\n\r\n{body}";

    private static string Role(string action) => Ok(
        $"<{action}Response><{action}Result><Credentials><AccessKeyId>{IssuedKey}</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>"
        + $"<SessionToken>token</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></{action}Result></{action}Response>");

    private static async Task<string> ReadAsync(StreamReader reader, CancellationToken token)
    {
        var request = new StringBuilder();
        char[] body = [];
        while (await reader.ReadLineAsync(token) is { Length: > 0 } line)
        {
            request.AppendLine(line);
            if (line.Split(": ") is ["Content-Length", string length])
            {
                body = new char[int.Parse(length, CultureInfo.InvariantCulture)];
            }
        }

        if (body.Length > 0)
        {
            await reader.ReadBlockAsync(body, token);
        }

        return request.Append(body).ToString();
    }

    private async Task ServeAsync(CancellationToken token)
    {
        while (true)
        {
            using TcpClient client = await _listener.AcceptTcpClientAsync(token);
            using var reader = new StreamReader(client.GetStream(), Encoding.ASCII);
            string request = await ReadAsync(reader, token);
            Requests.Enqueue(request);
            string response = Answer(request);
            response = response.Insert(response.IndexOf('\r', StringComparison.Ordinal), "\r\nConnection: close");
            await reader.BaseStream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {response}"), token);
        }
    }

    private string Answer(string request) => request.Split(' ', '?') switch
    {
        ["GET", "/backups" or "/backups/", ..] => Ok("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"),
        ["HEAD", ..] => $"200 OK\r\nContent-Length: 0\r\n{(Version is null ? "" : $"x-amz-version-id: {Version}\r\n")}\r\n",
        ["DELETE", _, string query, ..] when query.StartsWith("versionId", StringComparison.Ordinal) =>
            $"{VersionDelete}\r\nContent-Length: 0\r\n\r\n",
        ["DELETE", ..] => "204 No Content\r\n\r\n",
        ["POST", "/", ..] => Role(request.Contains("WithWebIdentity", StringComparison.Ordinal) ? "AssumeRoleWithWebIdentity" : "AssumeRole"),
        ["POST", "/token", ..] => Ok("""{ "accessToken": "renewed", "expiresIn": 3600, "refreshToken": "again" }"""),
        ["GET", "/federation/credentials", ..] => Ok($$"""
            { "roleCredentials": { "accessKeyId": "{{IssuedKey}}", "secretAccessKey": "s", "sessionToken": "t", "expiration": 4102444800000 } }
            """),
        _ => "403 Forbidden\r\nContent-Length: 0\r\n\r\n",
    };
}
