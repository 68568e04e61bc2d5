using Amazon.S3;
using Dike.Backup.S3;
using Dike.Node;

namespace Dike;

/// <summary>Lets a node store its scheduled backups in S3.</summary>
public static class DikeS3BackupExtensions
{
    /// <summary>Backs the cluster up on a schedule, to Amazon S3 or a compatible service.</summary>
    /// <param name="builder">The node that is configured.</param>
    /// <param name="location"><c>s3://bucket/prefix</c>, or null for what <c>Dike:Backups:Location</c> says.</param>
    /// <param name="configure">Changes the interval and the retention.</param>
    /// <returns>The builder.</returns>
    public static DikeBuilder AddS3Backups(this DikeBuilder builder, string? location = null, Action<DikeBackupPlan>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (location is not null && !location.StartsWith("s3://", StringComparison.OrdinalIgnoreCase))
        {
            throw new ArgumentException("Write the location as s3://bucket/prefix. For a folder, call AddBackups.", nameof(location));
        }

        return builder.Configure(options =>
        {
            options.Backups.UseS3().Location = location ?? options.Backups.Location;
            configure?.Invoke(options.Backups);
        });
    }

    /// <summary>Lets the plan's location be <c>s3://bucket/prefix</c>.</summary>
    /// <param name="plan">A node's plan.</param>
    /// <param name="client">Stays open. Default: a client with the credentials, region and endpoint that the AWS SDK finds.</param>
    /// <returns>The plan.</returns>
    public static DikeBackupPlan UseS3(this DikeBackupPlan plan, IAmazonS3? client = null)
    {
        ArgumentNullException.ThrowIfNull(plan);
        plan.OpenS3 = location => new S3Store(location, client) { KeepsVersions = plan.KeepVersions };
        return plan;
    }
}
