using System.IO.Hashing;
using Amazon.S3;
using Amazon.S3.Model;
using Dike.Backup.S3;
using Dike.Node.Backups;

namespace Dike.Cli.Tests.Backups;

/// <summary>Runs only under .ci/s3, which starts a server on loopback and points the AWS SDK at it.</summary>
public sealed class S3BackupTests
{
    private const string Bucket = "backups";

    private readonly string _prefix = $"tests/é +{Guid.NewGuid():N}";
    private readonly string? _megabytes = Environment.GetEnvironmentVariable("DIKE_S3_TEST_MIB");
    private readonly string? _endpoint = Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL_S3");

    public S3BackupTests()
    {
        Assert.SkipUnless(_megabytes is not null && _endpoint is not null && new Uri(_endpoint).IsLoopback, "Run .ci/s3.");

        // Checked without a request, so that a lost endpoint sends nothing to Amazon.
        using AmazonS3Client client = S3Store.CreateClient();
        Assert.Equal($"{_endpoint}/{Bucket}/", client.DetermineServiceOperationEndpoint(new ListObjectsV2Request { BucketName = Bucket }).URL);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task Prefix_IsFilledPrunedListedAndRestored() => BackupRoundTrip.RunAsync($"s3://{Bucket}/{_prefix}");

    [Fact]
    public async Task WrongLocation_IsExplained()
    {
        await BackupRoundTrip.ExpectAsync(1, "Check the bucket", "list", "s3://missing");
        await BackupRoundTrip.ExpectAsync(1, "no such backup", "verify", $"s3://{Bucket}/missing.dikebak");
        await BackupRoundTrip.ExpectAsync(1, "holds no backup", "verify", $"s3://{Bucket}/{_prefix}");
    }

    [Fact]
    public async Task ObjectOfManyParts_ComesBackWhole()
    {
        using var store = new S3Store(new(Bucket, _prefix));
        await using FileStream file = BackupFiles.CreateTemporary(Path.GetTempPath());
        for (long megabyte = long.Parse(_megabytes!, provider: null); megabyte >= 0; megabyte--)
        {
            await RandomAccess.WriteAsync(file.SafeFileHandle, BitConverter.GetBytes(megabyte), megabyte << 20, Token);
        }

        await store.PutAsync("large", file, () => { }, Token);

        Assert.Equal(file.Length, Assert.Single(await store.ListAsync("", Token)).Bytes);
        file.Position = 0;
        await using Stream stored = await store.OpenAsync("large", Token);
        Assert.Equal(await HashAsync(file), await HashAsync(stored));
    }

    [Fact]
    public async Task UnfinishedUploads_AreInvisible_AndDropped()
    {
        using AmazonS3Client client = Connect();
        using var store = new S3Store(new(Bucket, _prefix), client);
        using var content = new MemoryStream([1]);
        await Assert.ThrowsAsync<FormatException>(() => store.PutAsync("own/failed", content, () => throw new FormatException(), Token));
        await client.InitiateMultipartUploadAsync(Bucket, $"{_prefix}/own/killed", Token);
        await client.InitiateMultipartUploadAsync(Bucket, $"{_prefix}/own/running", Token);
        Assert.Empty(await store.ListAsync("own", Token));

        await store.DropUploadsAsync("own", name => name == "own/killed", Token);

        Assert.Equal($"{_prefix}/own/running", Assert.Single((await client.ListMultipartUploadsAsync(Bucket, _prefix, Token)).MultipartUploads).Key);
    }

    [Fact]
    public async Task Delete_InABucketWithVersioning_LeavesNoVersion()
    {
        using AmazonS3Client client = Connect();
        string bucket = $"versions-{Guid.NewGuid():N}";
        await client.PutBucketAsync(bucket, Token);
        await client.PutBucketVersioningAsync(new() { BucketName = bucket, VersioningConfig = new() { Status = VersionStatus.Enabled } }, Token);
        using var store = new S3Store(new(bucket, "shop"), client);
        foreach (string name in new[] { "old", "new" })
        {
            using var content = new MemoryStream([1]);
            await store.PutAsync(name, content, () => { }, Token);
        }

        await store.DeleteAsync("old", Token);

        Assert.Equal("shop/new", Assert.Single((await client.ListVersionsAsync(bucket, Token)).Versions).Key);
    }

    [Fact]
    public async Task Listing_HasMoreThanOnePage()
    {
        using AmazonS3Client client = Connect();
        using var store = new S3Store(new(Bucket, _prefix), client);
        await Parallel.ForAsync(0, 1001, Token, async (number, token) =>
        {
            using var content = new MemoryStream([1]);
            await store.PutAsync($"own/{number}", content, () => { }, token);
        });

        Assert.Equal(1001, (await store.ListAsync("own", Token)).Count);
    }

    private static async Task<ulong> HashAsync(Stream stream)
    {
        var hash = new XxHash3();
        await hash.AppendAsync(new BufferedStream(stream, 1 << 20), Token);
        return hash.GetCurrentHashAsUInt64();
    }

    private AmazonS3Client Connect() =>
        new("test", "test-secret", new AmazonS3Config { ServiceURL = _endpoint, AuthenticationRegion = "us-east-1", ForcePathStyle = true });
}
