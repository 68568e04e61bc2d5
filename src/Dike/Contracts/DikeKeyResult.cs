namespace Dike;

/// <summary>Makes results of a read of many keys, for test doubles.</summary>
public static class DikeKeyResult
{
    internal const string MissingCode = "not-found";

    /// <summary>The result of a key whose query has a value.</summary>
    /// <typeparam name="T">The query's result.</typeparam>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <returns>The result.</returns>
    public static DikeKeyResult<T> Of<T>(string key, T value) => new(key, value, null);

    /// <summary>The result of a key that does not exist.</summary>
    /// <typeparam name="T">The query's result.</typeparam>
    /// <param name="key">The key.</param>
    /// <returns>The result.</returns>
    public static DikeKeyResult<T> Missing<T>(string key) => Rejected<T>(key, MissingCode, "This key does not exist.");

    /// <summary>The result of a key whose query rejects.</summary>
    /// <typeparam name="T">The query's result.</typeparam>
    /// <param name="key">The key.</param>
    /// <param name="code">The rejection's code.</param>
    /// <param name="message">The rejection's message.</param>
    /// <returns>The result.</returns>
    public static DikeKeyResult<T> Rejected<T>(string key, string code, string? message = null) =>
        new(key, default!, new CommandRejectedException(code, message, CommandId.None, "The query"));
}
