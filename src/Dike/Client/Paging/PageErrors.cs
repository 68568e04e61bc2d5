namespace Dike.Client;

/// <summary>
/// Tells a bad key, limit, cursor or prefix, which usually come from a URL, from other argument errors. A subclass would change the released types.
/// </summary>
internal static class PageErrors
{
    private const string Key = "Dike.Page";

    public static ArgumentException Mark(ArgumentException error)
    {
        error.Data[Key] = true;
        return error;
    }

    public static bool IsMarked(Exception error) => error is ArgumentException && error.Data.Contains(Key);
}
