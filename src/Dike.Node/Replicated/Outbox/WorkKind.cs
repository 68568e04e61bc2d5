namespace Dike.Node.Replicated;

/// <summary>What an <see cref="OutboxItem"/> is. The numbers are not stored: <see cref="OutboxCodec"/> has the bytes of each kind.</summary>
internal enum WorkKind : byte
{
    /// <summary>A message that its target has not acknowledged.</summary>
    Message,

    Effect,

    /// <summary>A message that has arrived and has not run. It names its sender.</summary>
    Received,

    /// <summary>The result of an effect or request that has not run.</summary>
    Result,

    /// <summary>A request that has no reply yet. Its method is the reply command, and it has no arguments.</summary>
    Wait,

    /// <summary>A timer whose run did not commit: a dead letter, or one that runs again from the inbox.</summary>
    FailedTimer,

    /// <summary>An event that a consumer has set aside among the dead letters. See <see cref="ParkedEvents"/>.</summary>
    ParkedEvent,

    /// <summary>Only in a <see cref="CommandOutput"/>: an event for the <see cref="EventLog"/>.</summary>
    Event,

    /// <summary>Only in a <see cref="CommandOutput"/>: the timers to cancel.</summary>
    Cancellation,

    /// <summary>Only in a <see cref="CommandOutput"/>: the effect to cancel, or all of the key if the id is empty.</summary>
    EffectCancellation,

    /// <summary>Only in a <see cref="CommandOutput"/>: the effect to stop.</summary>
    EffectStop,

    /// <summary>Only in a <see cref="CommandOutput"/>: the key is erased. The arguments are its <see cref="KeyTag"/>.</summary>
    Erasure,
}
