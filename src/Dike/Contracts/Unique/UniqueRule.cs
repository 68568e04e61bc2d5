using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Dike.Compatibility;
using Dike.Uniqueness;

namespace Dike;

/// <summary>One member of a <see cref="UniqueRule"/>.</summary>
/// <param name="Path">The names that lead to it from the state, joined by dots.</param>
/// <param name="Scalar">Its type, or an enum's integer.</param>
/// <param name="Values">An enum's values as <c>Name=1</c>; null for another type.</param>
internal sealed record UniqueMember(string Path, string Scalar, string[]? Values);

/// <summary>A <see cref="DikeUniqueAttribute"/> as one build declares it. The hashes of its values are stored, so they must never change.</summary>
internal sealed class UniqueRule
{
    public const int HashLength = 32;

    private readonly bool _ignoresCase;

    /// <param name="name">The rule's name.</param>
    /// <param name="text">The value of its <see cref="SchemaNote.Unique"/> note.</param>
    public UniqueRule(string name, string text)
    {
        string[] words = text.Split(' ');
        Name = name;
        _ignoresCase = words[0] == SchemaNote.IgnoreCase;
        Members =
        [
            .. from member in words.Skip(1)
               let parts = member.Split(':')
               select new UniqueMember(parts[0], parts[1], parts.ElementAtOrDefault(2)?.Split(',')),
        ];
        string members = string.Join(' ', Members.Select(member => $"{member.Path}:{member.Scalar}"));
        Id = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{name} {words[0]} {members}"));
    }

    public string Name { get; }

    public UniqueMember[] Members { get; }

    /// <summary>Equal in builds that give a state the same value. An enum may gain values without changing it.</summary>
    public ulong Id { get; }

    /// <summary>The members, for messages.</summary>
    public string Paths => string.Join(" and ", Members.Select(member => member.Path));

    public static UniqueRule[] AllIn(string notes, string machine) =>
        [.. SchemaNote.AllIn(notes, machine).Where(one => one.Kind == SchemaNote.Unique).Select(one => new UniqueRule(one.Place, one.Value))];

    /// <summary>The hash of the members' values, or null if one of them is null or empty.</summary>
    public string? HashOf(ReadOnlySpan<object?> values)
    {
        var all = new StringBuilder();
        foreach (object? value in values)
        {
            string text = TextOf(value);
            if (text.Length == 0)
            {
                return null;
            }

            all.Append(CultureInfo.InvariantCulture, $"{text.Length}:").Append(text);
        }

        byte[] hash = SHA256.HashData(MemoryMarshal.AsBytes(all.ToString().AsSpan()));
        return Convert.ToHexStringLower(hash, 0, HashLength / 2);
    }

    private string TextOf(object? value) => value switch
    {
        null => "",
        string text => _ignoresCase ? CaseFolding.Fold(text) : text,
        Guid id => id == Guid.Empty ? "" : id.ToString("N"),
        Enum named => named.ToString("D"),
        DateTimeOffset time => time.UtcTicks.ToString(CultureInfo.InvariantCulture),
        DateTime time => time.Ticks.ToString(CultureInfo.InvariantCulture),
        DateOnly date => date.DayNumber.ToString(CultureInfo.InvariantCulture),
        TimeOnly time => time.Ticks.ToString(CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };
}
