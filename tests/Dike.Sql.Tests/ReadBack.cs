using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Dike.Sql.Tests;

/// <summary>Reads a result's JSON as the manual describes it, and requires the value that went in. It shares no code with the tool.</summary>
/// <param name="isText">Whether it is the text form of a table.</param>
internal sealed partial class ReadBack(bool isText)
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    public void Same(Type type, object? value, JsonElement json, string place)
    {
        if (value is null || (!isText && value is JsonElement { ValueKind: JsonValueKind.Null }))
        {
            json = type == typeof(int[,]) ? json.GetProperty("Item1") : json;
            Assert.True(json.ValueKind == JsonValueKind.Null, $"{place} is {json}, not null.");
        }
        else if (ScalarOf(value, json.ValueKind == JsonValueKind.String ? json.GetString()! : json.GetRawText(), json) is { } read)
        {
            Assert.Equal((place, Exact(value)), (place, Exact(read)));
        }
        else if (!SameCollection(value, json, place))
        {
            SameRecord(type, value, json, place);
        }
    }

    /// <summary>Adds what Equals ignores.</summary>
    private static object Exact(object value) => value switch
    {
        DateTimeOffset moment => (moment.UtcTicks, moment.Offset),
        DateTime clock => (clock.Ticks, clock.Kind),
        Half or float or double or Uri => string.Format(Invariant, "{0}", value is Uri link ? link.OriginalString : value),
        byte[] bytes => Convert.ToHexString(bytes),
        JsonElement json => JsonSerializer.Serialize(json),
        _ => value,
    };

    private static double Real(string text) => double.Parse(text, Invariant);

    /// <summary>Refuses what decimal.Parse would round.</summary>
    private static decimal Money(string text)
    {
        string digits = text.Contains('.') ? text.TrimEnd('0').TrimEnd('.') : text;
        decimal read = decimal.Parse(digits, Invariant);
        Assert.Equal(digits.TrimStart('-'), Math.Abs(read).ToString(Invariant));
        return read;
    }

    private static TimeSpan Span(string text)
    {
        GroupCollection parts = Interval().Match(text).Groups;
        TimeSpan time = parts["time"].Success ? TimeSpan.Parse(parts["time"].Value, Invariant) : default;
        return new TimeSpan(parts["days"].Success ? int.Parse(parts["days"].Value, Invariant) * TimeSpan.TicksPerDay : 0) + time;
    }

    [GeneratedRegex(@"^((?<days>-?\d+) days? ?)?(?<time>\S+)?$")]
    private static partial Regex Interval();

    [GeneratedRegex(@"\\(\\|u(?<code>[0-9a-f]{4}))")]
    private static partial Regex Escape();

    private object? ScalarOf(object value, string text, JsonElement json) => value switch
    {
        Enum => Enum.Parse(value.GetType(), text),
        bool => json.GetBoolean(),
        sbyte or byte or short or ushort or int or uint or long or ulong => Convert.ChangeType(text, value.GetType(), Invariant),
        Int128 => Int128.Parse(text, Invariant),
        UInt128 => UInt128.Parse(text, Invariant),
        BigInteger => BigInteger.Parse(text, Invariant),
        Half => (Half)Real(text),
        float => text.Any(char.IsDigit) ? float.Parse(text, Invariant) : (float)Real(text),
        double => Real(text),
        decimal => Money(text),
        Guid => Guid.Parse(text),
        DateTime => DateTime.Parse(text, Invariant, DateTimeStyles.RoundtripKind),
        DateTimeOffset => DateTimeOffset.Parse(text, Invariant),
        DateOnly => DateOnly.Parse(text, Invariant),
        TimeOnly => TimeOnly.Parse(text, Invariant),
        TimeSpan => Span(text),
        string original => Unescape(text, original),
        char letter => Unescape(text, $"{letter}").Single(),
        Uri link => new Uri(text, link.IsAbsoluteUri ? UriKind.Absolute : UriKind.Relative),
        Version => Version.Parse(text),
        JsonElement => isText ? JsonElement.Parse(text) : json,
        byte[] => json.GetBytesFromBase64(),
        _ => null,
    };

    /// <summary>Only a string with a lone surrogate is escaped, and UTF-8 changes only such a string.</summary>
    private static string Unescape(string text, string original) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(original)) != original
        ? Escape().Replace(text, match => match.Groups["code"].Success ? $"{(char)Convert.ToInt32(match.Groups["code"].Value, 16)}" : @"\")
        : text;

    private bool SameCollection(object value, JsonElement json, string place)
    {
        switch (value)
        {
            case int[,] grid:
                Assert.Equal($$"""{"Item1":[{{string.Join(',', grid.Cast<int>())}}],"Item2":2,"Item3":3}""", json.GetRawText());
                return true;
            case PriorityQueue<string, int> heap:
                Assert.Equal(heap.Count, json.GetArrayLength());
                Assert.Equal(heap.UnorderedItems, json.EnumerateArray().Zip(heap.UnorderedItems, (item, stored) =>
                    (Unescape(item.GetProperty("Element").GetString()!, stored.Element), item.GetProperty("Priority").GetInt32())));
                return true;
            case IDictionary map:
                SameMap(map, json, place);
                return true;
            case ISet<int> or ISet<long>:
                Assert.Equal(
                    ((IEnumerable)value).Cast<object>().Select(item => $"{item}").Order(),
                    json.EnumerateArray().Select(item => $"{item}").Order());
                return true;
            case ReadOnlyMemory<short> memory:
                return SameCollection(memory.ToArray(), json, place);
            case Stack<int> stack:
                return SameCollection(stack.Reverse().ToArray(), json, place);
            case IEnumerable sequence:
                object?[] items = [.. sequence.Cast<object?>()];
                Assert.Equal(items.Length, json.GetArrayLength());
                Type itemType = value.GetType().GetElementType() ?? value.GetType().GenericTypeArguments[0];
                Assert.All(items.Zip(json.EnumerateArray()), pair => Same(itemType, pair.First, pair.Second, place + "[]"));
                return true;
            default:
                return false;
        }
    }

    private void SameMap(IDictionary map, JsonElement json, string place)
    {
        Type[] types = map.GetType().GenericTypeArguments;
        Dictionary<string, JsonElement> read = json.ValueKind == JsonValueKind.Object
            ? json.EnumerateObject().ToDictionary(pair => pair.Name, pair => pair.Value)
            : json.EnumerateArray().ToDictionary(pair => string.Join(", ", pair[0].EnumerateObject().Select(part => part.Value)), pair => pair[1]);
        Assert.Equal(map.Count, read.Count);
        foreach (DictionaryEntry pair in map)
        {
            string key = pair.Key is Point point ? $"{point.X}, {point.Y}" : $"{pair.Key}".Trim('(', ')');
            Same(types[1], pair.Value, read[key], place + ".value");
        }
    }

    private void SameRecord(Type declared, object value, JsonElement json, string place)
    {
        Type type = value.GetType();
        if (declared == typeof(Payment) || declared == typeof(Animal) || declared == typeof(Nothing))
        {
            Assert.Equal(type.Name, json.GetProperty("$type").GetString());
            Assert.All(json.EnumerateObject().Skip(1), field => Assert.Equal(field.Name != type.Name, field.Value.ValueKind == JsonValueKind.Null));
            json = type.GetProperties().Length == 0 ? json : json.GetProperty(type.Name);
            place = $"{place}.{type.Name}";
        }

        (string Name, Type Type, object? Value)[] members = value switch
        {
            KeyValuePair<int, bool> pair => [("Item1", typeof(int), pair.Key), ("Item2", typeof(bool), pair.Value)],
            ValueTuple<int, string?> named => [("Count", typeof(int), named.Item1), ("Name", typeof(string), named.Item2)],
            _ => [.. type.GetProperties().Select(one => (one.Name, one.PropertyType, one.GetValue(value)))],
        };
        foreach ((string name, Type memberType, object? member) in members)
        {
            // Inside a recursive type, the names are those of an export.
            JsonElement field = json.EnumerateObject().SingleOrDefault(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
            Assert.True(field.ValueKind != JsonValueKind.Undefined, $"{place} lacks {name}: {json}");
            Same(memberType, member, field, $"{place}.{name}");
        }
    }
}
