namespace Dike;

/// <summary>
/// Marks the exception of a handler that has named an illegal key, which usually comes from its caller's argument. That caller gets a rejection.
/// A subclass would change the type that failed commands have logged.
/// </summary>
internal static class IllegalKeys
{
    public const string Code = "invalid-key";

    /// <summary>Sessions store it, so it never changes.</summary>
    public const string Message = "The call has named a key that is empty, longer than 512 bytes, or not valid Unicode.";

    public static ArgumentException Error(string message, string parameter) => new(message, parameter) { Data = { [Code] = true } };

    public static bool IsError(Exception error) => error is ArgumentException && error.Data.Contains(Code);
}
