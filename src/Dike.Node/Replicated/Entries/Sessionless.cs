namespace Dike.Node.Replicated;

/// <summary>
/// The command ids of messages that skip the session table, because they are idempotent and never wait for a lock. Such an id only finds the
/// waiting call, and a collision is refused like any reused id.
/// </summary>
internal static class Sessionless
{
    public static bool Is(in CommandId id) => id.SessionStart == 0;

    public static CommandId IdOfPrepare(TransactionId id) => IdOf(id, 1);

    public static CommandId IdOfFinish(TransactionId id) => IdOf(id, 2);

    /// <summary>Needs <see cref="Dike.Wire.FeatureLevels.Background"/>.</summary>
    public static CommandId IdOfClaim(TransactionId id) => IdOf(id, 3);

    private static CommandId IdOf(TransactionId id, long kind) =>
        unchecked(new CommandId(0, (ulong)id.Time, (ulong)(((long)id.Group << 44) ^ (id.Slot << 2) ^ kind)));
}
