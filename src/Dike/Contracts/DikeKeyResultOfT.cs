namespace Dike;

/// <summary>What a query gave for one of many keys: the value or the error that a call of that key alone would have had.</summary>
/// <typeparam name="T">The query's result.</typeparam>
public sealed class DikeKeyResult<T>
{
    private readonly T _value;

    internal DikeKeyResult(string key, T value, DikeException? error)
    {
        Key = key;
        _value = value;
        Error = error;
    }

    /// <summary>The key.</summary>
    public string Key { get; }

    /// <summary>Whether the query has returned a value.</summary>
    public bool HasValue => Error is null;

    /// <summary>
    /// Whether the query was rejected with the code <c>not-found</c>. Dike does that for a key that does not exist, if the machine's keys must be
    /// created. Any other machine answers from its initial state.
    /// </summary>
    public bool IsMissing => Error is CommandRejectedException { RejectionCode: DikeKeyResult.MissingCode };

    /// <summary>
    /// Null if there is a value. Otherwise a <see cref="CommandRejectedException"/>, a <see cref="CommandFailedException"/> if the query threw,
    /// or a <see cref="ReplyFailedException"/> if the value is too large for a frame.
    /// </summary>
    public DikeException? Error { get; }

    /// <summary>The value.</summary>
    /// <exception cref="DikeException">There is none: <see cref="Error"/>.</exception>
    public T Value => Error is null ? _value : throw Error;
}
