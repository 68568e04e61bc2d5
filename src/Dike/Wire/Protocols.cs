namespace Dike.Wire;

/// <summary>The versions of the wire protocol. Each connection uses the newest one that both ends speak.</summary>
internal static class Protocols
{
    public const ushort Oldest = 1;

    /// <summary>A <see cref="StatusPage"/> ends with the node's feature levels.</summary>
    public const ushort LevelsInStatus = 2;

    /// <summary>Nodes take <see cref="BackupCall"/> and <see cref="ListTransactions"/>.</summary>
    public const ushort Backup = 2;

    /// <summary>Nodes take a <see cref="ClusterOrder"/>, and exchange cluster maps.</summary>
    public const ushort Layout = 2;

    /// <summary>A <see cref="Call"/> may end with an idempotency key and a trace context.</summary>
    public const ushort Extras = 3;

    /// <summary>A <see cref="StatusPage"/> ends with notices and revisions. Nodes take the orders to inspect and recover a group.</summary>
    public const ushort Findings = 4;

    /// <summary>Backups carry outboxes, and nodes take an operator's requests about them.</summary>
    public const ushort Outbox = 4;

    /// <summary>Nodes take a <see cref="Poll"/>, and scans of events.</summary>
    public const ushort Polls = 4;

    /// <summary>Nodes take <see cref="GetActivity"/>, and an operator's scans of keys and state.</summary>
    public const ushort Inspection = 4;

    /// <summary>A <see cref="Call"/> may end with its caller's schema, and the node then converts it.</summary>
    public const ushort CallerSchema = 5;

    /// <summary>Backups and listings may have what <see cref="FeatureLevels.Background"/> adds.</summary>
    public const ushort Background = 5;

    /// <summary>A coordinator claims a transaction's idempotency key, and a group looks one up without claiming it.</summary>
    public const ushort Claims = 5;

    /// <summary>Nodes take <see cref="CancelCall"/>, and calls that carry a <see cref="SessionRelease"/>.</summary>
    public const ushort AbandonedCalls = 6;

    /// <summary>Nodes answer a <see cref="UniqueQuestion"/>.</summary>
    public const ushort UniqueRules = 6;

    /// <summary>Backups may have what feature level 7 adds.</summary>
    public const ushort BackupFormat5 = 6;

    /// <summary>A node tells a restore which rings it has left to it.</summary>
    public const ushort UnsizedRings = 6;

    /// <summary>A <see cref="Call"/> may say how long its idempotency key is kept.</summary>
    public const ushort CallRetention = 6;

    /// <summary>A <see cref="Call"/> may name the owner of its idempotency key.</summary>
    public const ushort KeyOwners = 6;

    /// <summary>Nodes take <see cref="ScanKind.ChosenKeys"/>.</summary>
    public const ushort ChosenKeys = 6;

    /// <summary>Nodes take an <see cref="IndexSelection"/>, and keep the indexes of their peers' builds.</summary>
    public const ushort IndexSelections = 6;

    /// <summary>Nodes take <see cref="ScanKind.InspectAttempts"/>.</summary>
    public const ushort Attempts = 6;

    /// <summary>Nodes take the orders about a split, and <see cref="Routes"/> may end with the rings' earlier layouts.</summary>
    public const ushort Splits = 6;

    public const ushort Newest = AbandonedCalls;

    /// <summary>The version for the connection that sent <paramref name="hello"/>, or null if the ranges do not overlap.</summary>
    public static ushort? Choose(Hello hello)
    {
        ushort newest = Math.Min(hello.Extensions.Protocol, Newest);
        return newest >= Math.Max(hello.Protocol, Oldest) ? newest : null;
    }
}
