using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Dike.Compatibility;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike;

/// <summary>One member of a <see cref="UniqueRule"/>.</summary>
/// <param name="Path">The names that lead to it from the state, joined by dots.</param>
/// <param name="Scalar">Its type, or an enum's integer.</param>
/// <param name="Values">An enum's values as <c>Name=1</c>; null for another type.</param>
internal sealed record UniqueMember(string Path, string Scalar, string[]? Values)
{
    public bool IgnoresCase { get; init; }

    /// <summary>See <see cref="DikeUniqueAttribute.CountEmpty"/>.</summary>
    public bool CountsEmpty { get; init; }

    public bool CanBeEmpty => Scalar is nameof(String) or nameof(Guid);
}

/// <summary>A <see cref="DikeUniqueAttribute"/> as one build declares it. The hashes of its values are stored, so they must never change.</summary>
internal sealed class UniqueRule
{
    public const int HashLength = 32;

    // Setting up a hash costs more than hashing a short value.
    [ThreadStatic]
    private static IncrementalHash? s_hash;

    private readonly UniqueRule? _narrow;

    /// <param name="name">The rule's name.</param>
    /// <param name="text">The value of its <see cref="SchemaNote.Unique"/> note.</param>
    public UniqueRule(string name, string text)
    {
        string[] words = text.Split(' ');
        Name = name;
        string[][] fields = [.. words.Skip(1).Select(member => member.Split(':'))];
        Members = Array.ConvertAll(fields, parts => new UniqueMember(parts[0].TrimEnd('~', '?'), parts[1], parts.ElementAtOrDefault(2)?.Split(','))
        {
            IgnoresCase = words[0] == SchemaNote.IgnoreCase || parts[0].Contains('~', StringComparison.Ordinal),
            CountsEmpty = parts[0].Contains('?', StringComparison.Ordinal),
        });
        string members = string.Join(' ', fields.Select(parts => $"{parts[0]}:{parts[1]}"));
        Id = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{name} {words[0]} {members}"));
        Wide = Members.Length > 1 && Array.Exists(Members, member => member is { CanBeEmpty: true, CountsEmpty: false }) ? new(this) : this;
    }

    private UniqueRule(UniqueRule narrow)
    {
        _narrow = narrow;
        Name = narrow.Name;
        Members = narrow.Members;
        Id = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{narrow.Id} wide")));
        Wide = this;
    }

    public string Name { get; }

    public UniqueMember[] Members { get; }

    /// <summary>Equal in builds that give a state the same value. An enum may gain values without changing it.</summary>
    public ulong Id { get; }

    /// <summary>
    /// The rule from <see cref="FeatureLevels.EmptyMembers"/> on. It has all values of the <see cref="Narrow"/> one under the same hashes, and
    /// those with an empty member. Its own id tells whether those are claimed too. It is the same instance if there can be none.
    /// </summary>
    public UniqueRule Wide { get; }

    /// <summary>The rule as a contract lists it.</summary>
    public UniqueRule Narrow => _narrow ?? this;

    /// <summary>The members, for messages.</summary>
    public string Paths => field ??= string.Join(" and ", Members.Select(member => member.Path));

    public static UniqueRule[] AllIn(string notes, string machine) =>
        [.. SchemaNote.AllIn(notes, machine).Where(one => one.Kind == SchemaNote.Unique).Select(one => new UniqueRule(one.Place, one.Value))];

    /// <summary>The narrow or wide rule with an id, or null.</summary>
    public static UniqueRule? Find(UniqueRule[] rules, ulong id) =>
        Array.Find(rules, rule => rule.Id == id) ?? Array.Find(rules, rule => rule.Wide.Id == id)?.Wide;

    public UniqueRule At(int level) => level >= FeatureLevels.EmptyMembers ? Wide : Narrow;

    /// <summary>The narrowest rule that can have these values, so that only those with an empty member wait for the wide one's claims.</summary>
    public UniqueRule For(ReadOnlySpan<object?> values) => HasEmpty(values) ? Wide : Narrow;

    /// <summary>The hash of the members' values, or null if they are no value.</summary>
    public string? HashOf(ReadOnlySpan<object?> values)
    {
        if (HasEmpty(values) && (_narrow is null || !IsWideValue(values)))
        {
            return null;
        }

        // A value may be as long as a command, so the members are hashed in place.
        // A hash that has stopped halfway must not be used again.
        IncrementalHash hash = s_hash ?? IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        s_hash = null;
        for (int place = 0; place < values.Length; place++)
        {
            string text = TextOf(values[place], Members[place]);
            hash.AppendData(MemoryMarshal.AsBytes(string.Create(CultureInfo.InvariantCulture, $"{text.Length}:").AsSpan()));
            hash.AppendData(MemoryMarshal.AsBytes(text.AsSpan()));
        }

        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        hash.GetHashAndReset(digest);
        s_hash = hash;
        return Convert.ToHexStringLower(digest[..(HashLength / 2)]);
    }

    private static bool IsEmpty(object? value) => value is null or "" || Guid.Empty.Equals(value);

    private static bool IsDefault(object? value, UniqueMember member) =>
        IsEmpty(value) || (value is not (string or char) && TextOf(value, member) is "0" or "False");

    private static string TextOf(object? value, UniqueMember member) => value switch
    {
        null => "",
        string text => member.IgnoresCase ? CaseFolding.Fold(text) : text,
        Guid id => id == Guid.Empty ? "" : id.ToString("N"),
        Enum named => named.ToString("D"),
        DateTimeOffset time => time.UtcTicks.ToString(CultureInfo.InvariantCulture),
        DateTime time => time.Ticks.ToString(CultureInfo.InvariantCulture),
        DateOnly date => date.DayNumber.ToString(CultureInfo.InvariantCulture),
        TimeOnly time => time.Ticks.ToString(CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private bool HasEmpty(ReadOnlySpan<object?> values)
    {
        for (int place = 0; place < values.Length; place++)
        {
            if (IsEmpty(values[place]) && !Members[place].CountsEmpty)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A key that has set none of the members has no value, or no second key could be created.</summary>
    private bool IsWideValue(ReadOnlySpan<object?> values)
    {
        bool isSet = false;
        for (int place = 0; place < values.Length; place++)
        {
            if (values[place] is null && !Members[place].CountsEmpty)
            {
                return false;
            }

            isSet |= !IsDefault(values[place], Members[place]);
        }

        return isSet;
    }
}
