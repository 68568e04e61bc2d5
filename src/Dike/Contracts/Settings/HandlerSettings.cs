using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Dike.Settings;
using Dike.Wire;

namespace Dike;

/// <summary>
/// A machine's settings as one string, which the log stores: each name and each value ends with U+0000. Commands read them in replays too, so a
/// change of any result needs a feature level.
/// </summary>
internal static class HandlerSettings
{
    /// <summary>In UTF-8. Every batch of the machine's log has a copy.</summary>
    public const int MostBytes = 4 << 10;

    private const char End = '\0';

    /// <summary>Adds a setting, which hides any other of its name.</summary>
    /// <exception cref="ArgumentException">The name or the value has the character U+0000.</exception>
    public static string Prepend(string? settings, string name, string value)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(value);
        if (name.Contains(End, StringComparison.Ordinal) || value.Contains(End, StringComparison.Ordinal))
        {
            throw new ArgumentException($"The setting '{PlainText.Escape(name)}' has the character U+0000. Remove it.");
        }

        return $"{name}{End}{value}{End}{settings}";
    }

    public static T Get<T>(string? settings, string name, int level) => TryGet<T>(settings, name, level, out T? value)
        ? value
        : throw new InvalidOperationException(
            $"The setting '{name}' is missing. Add it on every node to the section that the machine's option Settings names, or pass a default.");

    public static T Get<T>(string? settings, string name, int level, T defaultValue) =>
        TryGet<T>(settings, name, level, out T? value) ? value : defaultValue;

    private static bool TryGet<T>(string? settings, string name, int level, [MaybeNullWhen(false)] out T value)
    {
        string? text = Find(settings, name);
        if (level >= FeatureLevels.SettingLists)
        {
            if (typeof(T).IsSZArray && (text is not null || HasChildren(settings, name)))
            {
                value = (T)(object)ReadList(settings, name, text, typeof(T));
                return true;
            }

            // An empty list is stored as an empty text, and a later source of configuration may add items to it.
            if (string.IsNullOrEmpty(text) && HasChildren(settings, name))
            {
                throw new InvalidOperationException(
                    $"The setting '{name}' is a list or a section, and no {typeof(T).Name}. "
                    + $"Read a list as an array, and each value of a section by its path, such as '{name}:Name'.");
            }
        }

        value = text is null ? default : (T)Parse(typeof(T), name, text);
        return text is not null;
    }

    /// <summary>The configuration names the items of a list by their numbers, which may have gaps.</summary>
    private static Array ReadList(string? settings, string name, string? text, Type arrayType)
    {
        if (!string.IsNullOrEmpty(text))
        {
            throw new InvalidOperationException($"The setting '{name}' is the single value '{text}', and no list. Correct it on every node.");
        }

        var items = new SortedDictionary<int, string>();
        foreach ((string path, string value) in ChildrenOf(settings, name))
        {
            if (!int.TryParse(path, NumberStyles.None, CultureInfo.InvariantCulture, out int number))
            {
                throw new InvalidOperationException(
                    $"The setting '{name}' is no list of plain values, because it has '{name}:{path}'. Read each of its values by its path.");
            }

            items.TryAdd(number, value);
        }

        var list = Array.CreateInstanceFromArrayType(arrayType, items.Count);
        foreach ((int index, (int number, string value)) in items.Index())
        {
            list.SetValue(Parse(arrayType.GetElementType()!, $"{name}:{number}", value), index);
        }

        return list;
    }

    private static bool HasChildren(string? settings, string name) =>
        settings?.Contains($"{name}:", StringComparison.OrdinalIgnoreCase) == true && ChildrenOf(settings, name).Any();

    /// <summary>The settings below a name, each with the rest of its path.</summary>
    private static IEnumerable<(string Path, string Value)> ChildrenOf(string? settings, string name) =>
        from pair in (settings ?? "").Split(End).Chunk(2)
        where pair.Length == 2 && pair[0].StartsWith($"{name}:", StringComparison.OrdinalIgnoreCase)
        select (pair[0][(name.Length + 1)..], pair[1]);

    private static string? Find(string? settings, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        ReadOnlySpan<char> all = settings;
        MemoryExtensions.SpanSplitEnumerator<char> parts = all.Split(End);
        while (parts.MoveNext())
        {
            bool isWanted = all[parts.Current].Equals(name, StringComparison.OrdinalIgnoreCase);
            if (parts.MoveNext() && isWanted)
            {
                return all[parts.Current].ToString();
            }
        }

        return null;
    }

    private static object Parse(Type wanted, string name, string text)
    {
        Type type = Nullable.GetUnderlyingType(wanted) ?? wanted;
        try
        {
            return Parse(type, text);
        }
        catch (Exception error) when (error is FormatException or OverflowException or ArgumentException)
        {
            throw new InvalidOperationException($"The setting '{name}' is '{text}', which is no {type.Name}. Correct it on every node.", error);
        }
    }

    /// <summary>Numbers take no group separator, or the price "4,90" would be 490. No parser may depend on the clock or the time zone.</summary>
    private static object Parse(Type type, string text)
    {
        CultureInfo culture = CultureInfo.InvariantCulture;
        return type switch
        {
            _ when type == typeof(string) => text,
            _ when type == typeof(bool) => bool.Parse(text),
            _ when type == typeof(decimal) => decimal.Parse(text, NumberStyles.Float, culture),
            _ when type == typeof(double) => double.Parse(text, NumberStyles.Float, culture),
            _ when type == typeof(float) => float.Parse(text, NumberStyles.Float, culture),
            _ when type == typeof(Guid) => Guid.Parse(text),
            _ when type == typeof(TimeSpan) => ParseDuration(text),
            _ when type == typeof(DateOnly) => DateOnly.ParseExact(text, "yyyy-MM-dd", culture),
            _ when type == typeof(TimeOnly) => TimeOnly.ParseExact(text, ["HH:mm", "HH:mm:ss.FFFFFFF"], culture),
            _ when type == typeof(DateTimeOffset) => DateTimeOffset.ParseExact(
                text, ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"], culture, DateTimeStyles.AssumeUniversal),
            { IsEnum: true } => Enum.Parse(type, text, ignoreCase: true),
            _ when Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64 => Convert.ChangeType(text, type, culture),
            _ => throw new NotSupportedException($"A setting cannot be read as {type.Name}. Read each of its values by its path, or read a string."),
        };
    }

    /// <summary>.NET would read both <c>30</c> and <c>48:00:00</c> as days.</summary>
    private static TimeSpan ParseDuration(string text)
    {
        if (!SettingText.TryParseDuration(text, out TimeSpan duration) || SettingText.DurationWarning(text) is not null)
        {
            throw new FormatException("Write a duration with its unit, such as 30s or 48h.");
        }

        return duration;
    }
}
