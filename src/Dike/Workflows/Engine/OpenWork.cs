namespace Dike.Workflows;

/// <summary>What a failed instance has left undone. Ordinals of the history's format: never reused.</summary>
internal enum OpenWork : byte
{
    /// <summary>The instance has not failed, or has failed under the rules of 0.4, which did not record this.</summary>
    Unknown = 0,

    /// <summary>Every method has ended, so a cancel has no code to run.</summary>
    None = 1,

    /// <summary>The method has thrown while helpers were running. A retry continues them, and a cancel runs their compensation.</summary>
    Helpers = 2,

    /// <summary>The code could not be replayed, so the method itself has not ended.</summary>
    Method = 3,

    /// <summary>Compensation has begun, and has failed. Only a retry can finish it.</summary>
    Compensation = 4,
}
