using System.Globalization;
using System.Text.RegularExpressions;

namespace Dike.Node.Backups;

/// <summary>A file in a store. One of a series is named <c>CLUSTER/NUMBER-TIME-ID.dikebak</c>; any other has no number and no time.</summary>
/// <remarks>The number orders a series, because clocks jump.</remarks>
internal sealed partial record StoredBackup(string Name, long Bytes, long Number, DateTimeOffset CreatedAt)
{
    public const string Extension = ".dikebak";

    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fff'Z'";

    public bool IsOfSeries => Number > 0;

    public string Folder => Name[..Math.Max(0, Name.LastIndexOf('/'))];

    public static string NameOf(string folder, long number, BackupInfo info) => FormattableString.Invariant(
        $"{folder}/{number:D8}-{info.CreatedAt.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}-{info.Id}{Extension}");

    public static StoredBackup Parse(string name, long bytes = 0)
    {
        GroupCollection parts = SeriesName().Match(name).Groups;
        return DateTimeOffset.TryParseExact(parts[2].Value, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? new(name, bytes, long.Parse(parts[1].Value, CultureInfo.InvariantCulture), time)
            : new(name, bytes, 0, default);
    }

    /// <summary>Oldest first. Two backups that ran at once have one number.</summary>
    public static StoredBackup[] InOrder(IEnumerable<StoredBackup> files) =>
        [.. files.OrderBy(file => file.Folder, StringComparer.Ordinal).ThenBy(file => file.Number).ThenBy(file => file.Name, StringComparer.Ordinal)];

    [GeneratedRegex(@"^(?:[^/]+/)?([0-9]{8,18})-([0-9TZ.]{20})-[0-9a-f]{16}\.dikebak\z")]
    private static partial Regex SeriesName();
}
