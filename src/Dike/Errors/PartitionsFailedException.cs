namespace Dike;

/// <summary>Some partitions could not be read for a query to all of them. Nothing was changed.</summary>
public sealed class PartitionsFailedException : DikeException
{
    internal PartitionsFailedException(string message, IReadOnlyDictionary<int, DikeException> errors)
        : base(DikeErrorCode.PartitionsFailed, Outcome.NotApplied, errors.Values.All(error => error.IsTransient), CommandId.None, message, errors.Values.First()) => Errors = errors;

    /// <summary>Why, for each partition that failed.</summary>
    public IReadOnlyDictionary<int, DikeException> Errors { get; }
}
