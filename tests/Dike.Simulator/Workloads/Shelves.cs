namespace Dike.Testing.Workloads;

/// <summary>
/// The keys of a <see cref="LogbookHistory"/>. One with a prefix is of another ring, in which it has the name of a logbook. So a shared log
/// has equal keys and equal methods in several rings.
/// </summary>
internal static class Shelves
{
    private const string Day = "day/";
    private const string Visit = "visit/";

    public static string[] Logbooks => ["a", "b", "c", "d", "e", "f", "g", "h"];

    public static string[] WithDaybook => [.. Logbooks[..5], .. Logbooks[..3].Select(key => Day + key)];

    public static string[] Visitbooks => [.. Logbooks[..3].Select(key => Visit + key)];

    public static bool IsLogbook(string key) => NameOf(key) == key;

    public static Task<int[]> EntriesAsync(IDikeClient client, string key) =>
        IsLogbook(key) ? client.Logbook(key).EntriesAsync()
        : IsDaybook(key) ? client.Daybook(NameOf(key)).EntriesAsync()
        : client.Visitbook(NameOf(key)).EntriesAsync();

    public static TransactionResult<int> Append(DikeResultTransaction transaction, string key, int entry) =>
        IsLogbook(key) ? transaction.Logbook(key).Append(entry)
        : IsDaybook(key) ? transaction.Daybook(NameOf(key)).Append(entry)
        : transaction.Visitbook(NameOf(key)).Append(entry);

    /// <summary>Sends a call of one key that is no logbook.</summary>
    public static Task<int> SendAsync(IDikeClient client, LogbookCall call, DikeCallOptions options)
    {
        string name = NameOf(call.Keys[0]);
        return (IsDaybook(call.Keys[0]), call.Kind) switch
        {
            (true, CallKind.Count) => client.Daybook(name, options).CountAsync(),
            (true, CallKind.AppendLater) => client.Daybook(name, options).AppendLaterAsync(call.Entry, call.DelayMs),
            (true, _) => client.Daybook(name, options).AppendAsync(call.Entry),
            (false, CallKind.Count) => client.Visitbook(name, options).CountAsync(),
            (false, CallKind.AppendLater) => client.Visitbook(name, options).AppendLaterAsync(call.Entry, call.DelayMs),
            (false, _) => client.Visitbook(name, options).AppendAsync(call.Entry),
        };
    }

    private static bool IsDaybook(string key) => key.StartsWith(Day, StringComparison.Ordinal);

    private static string NameOf(string key) => key[(key.IndexOf('/', StringComparison.Ordinal) + 1)..];
}
