namespace Dike.Wire;

/// <summary>What a call is for. All that treats calls differently asks this, so a new kind of call between groups is classified once.</summary>
internal enum CallPurpose
{
    /// <summary>A method of the machine, or a scan.</summary>
    Application,

    /// <summary>A client begins a transaction, or claims its idempotency key.</summary>
    Transaction,

    /// <summary>Another group gives this one new work. A call that is none of the others counts as this, which has the fewest rights.</summary>
    GroupWork,

    /// <summary>Another group ends work that has begun, so a ring that is being deleted still takes it.</summary>
    GroupDecision,

    /// <summary>Another group asks about work that has begun. It reads no key, so neither locks nor a restore hold it back.</summary>
    GroupQuestion,

    /// <summary>A group delivers messages.</summary>
    Messages,

    /// <summary>A leader of this group delivers the results of its effects.</summary>
    Results,

    /// <summary>An operator's <see cref="Wire.OutboxOrder"/>, <see cref="ConsumerOrder"/> or <see cref="PurgeOrder"/>.</summary>
    OutboxOrder,

    /// <summary>A client frees results of its sessions. It runs no command of the machine.</summary>
    Release,
}

internal static class CallPurposes
{
    /// <summary>Reads only the first byte. Whether the rest is valid, the group checks.</summary>
    public static CallPurpose Of(uint method, ReadOnlySpan<byte> arguments) => method != TransactionPart.Tag
        ? CallPurpose.Application
        : (SystemCommandKind)(arguments.IsEmpty ? 0 : arguments[0]) switch
        {
            SystemCommandKind.Begin or SystemCommandKind.BeginWithValues or SystemCommandKind.Described => CallPurpose.Transaction,
            SystemCommandKind.Finish or SystemCommandKind.Abandon => CallPurpose.GroupDecision,
            SystemCommandKind.Ask => CallPurpose.GroupQuestion,
            SystemCommandKind.Messages => CallPurpose.Messages,
            SystemCommandKind.Results => CallPurpose.Results,
            SystemCommandKind.OutboxOrder or SystemCommandKind.ConsumerOrder or SystemCommandKind.Purge => CallPurpose.OutboxOrder,
            SystemCommandKind.ReleaseResults => CallPurpose.Release,
            _ => CallPurpose.GroupWork,
        };
}
