namespace Dike;

/// <summary>The value of one command of a transaction. Read it after you have awaited the transaction.</summary>
/// <typeparam name="T">The command's result type.</typeparam>
public sealed class TransactionResult<T>
{
    private T _value = default!;
    private bool _hasValue;

    internal TransactionResult()
    {
    }

    /// <summary>What the command returned.</summary>
    /// <exception cref="InvalidOperationException">The transaction has not returned successfully.</exception>
    public T Value => _hasValue ? _value : throw new InvalidOperationException(
        "A command has a value only after its transaction has committed. Return the result from the delegate, and read it after the await.");

    internal void Set(T value) => (_value, _hasValue) = (value, true);
}
