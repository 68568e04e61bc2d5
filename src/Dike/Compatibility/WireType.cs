namespace Dike.Compatibility;

/// <summary>
/// A type as contracts spell it, by its bytes: a scalar by its name in .NET; <c>list</c>, <c>stack</c>, <c>memory</c>, <c>set</c>, <c>map</c>, <c>ordered</c>, <c>tuple</c> or <c>nullable</c> with arguments in angle
/// brackets; a type of the user's by its full name in braces. So an array may become a list without any change of the contract.
/// </summary>
/// <param name="Name">The outermost name.</param>
/// <param name="Arguments">What stands in its brackets.</param>
internal sealed record WireType(string Name, IReadOnlyList<string> Arguments)
{
    /// <summary>How deep types and values are followed: further than the generator lets them be nested, and not as far as a stack goes.</summary>
    public const int MaxDepth = 512;

    public bool IsOfUser => Name.FirstOrDefault() == '{';

    /// <summary>The bytes of a scalar, or of its length if it <see cref="HasLength"/>; null for other names.</summary>
    public static int? SizeOf(string scalar) => scalar switch
    {
        "Boolean" or "Byte" or "SByte" => 1,
        "Int16" or "UInt16" or "Char" or "Half" => 2,
        "Int32" or "UInt32" or "Single" or "DateOnly" => 4,
        "Int64" or "UInt64" or "Double" or "TimeSpan" or "TimeOnly" => 8,
        "DateTime" => 9,
        "DateTimeOffset" => 10,
        "Int128" or "UInt128" or "Decimal" or "Guid" => 16,
        _ => HasLength(scalar) ? sizeof(int) : null,
    };

    public static bool HasLength(string scalar) => scalar is "String" or "BigInteger" or "Uri" or "Version" or "JsonElement";

    /// <summary>The name of the union that lists the subclasses of a concrete class. Older builds ignore it, because no member has it.</summary>
    public static string SubclassesOf(string type) => type.Insert(type.Length - 1, "+");

    public static WireType Parse(string text)
    {
        int open = text.IndexOf('<');
        if (open < 0 || text[0] == '{')
        {
            return new WireType(text, []);
        }

        var arguments = new List<string>();
        for (int at = open + 1, start = at, depth = 0; at < text.Length; at++)
        {
            if (depth == 0 && text[at] is ',' or '>')
            {
                arguments.Add(text.Substring(start, at - start).Trim());
                start = at + 1;
            }

            depth += text[at] switch { '<' or '{' => 1, '>' or '}' => -1, _ => 0 };
        }

        return new WireType(text.Remove(open), arguments);
    }
}
