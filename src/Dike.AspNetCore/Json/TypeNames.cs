namespace Dike.AspNetCore.Json;

/// <summary>Spells types as C# and contracts do.</summary>
internal static class TypeNames
{
    private static readonly Dictionary<Type, string> Keywords = new()
    {
        [typeof(bool)] = "bool",
        [typeof(byte)] = "byte",
        [typeof(sbyte)] = "sbyte",
        [typeof(short)] = "short",
        [typeof(ushort)] = "ushort",
        [typeof(int)] = "int",
        [typeof(uint)] = "uint",
        [typeof(long)] = "long",
        [typeof(ulong)] = "ulong",
        [typeof(float)] = "float",
        [typeof(double)] = "double",
        [typeof(decimal)] = "decimal",
        [typeof(char)] = "char",
        [typeof(string)] = "string",
    };

    public static string Of(Type type)
    {
        if (type.IsArray)
        {
            return $"{Of(type.GetElementType()!)}[{new string(',', type.GetArrayRank() - 1)}]";
        }

        string name = Keywords.GetValueOrDefault(type) ?? BareOf(type);
        return type.IsConstructedGenericType ? $"{name}<{string.Join(", ", type.GenericTypeArguments.Select(Of))}>" : name;
    }

    /// <summary>The full name without type arguments.</summary>
    public static string BareOf(Type type)
    {
        string? owner = type.DeclaringType is { } outer ? BareOf(outer) : type.Namespace;
        string name = type.Name.Split('`')[0];
        return owner is null ? name : $"{owner}.{name}";
    }

    /// <summary>The same from the name in a contract, such as <c>{Shop.Box&lt;int&gt;}</c>.</summary>
    public static string BareOf(string contractType)
    {
        int depth = 0;
        List<char> kept = [];
        foreach (char letter in contractType)
        {
            depth += letter == '<' ? 1 : 0;
            if (depth == 0 && letter is not ('{' or '}' or '@'))
            {
                kept.Add(letter);
            }

            depth -= letter == '>' ? 1 : 0;
        }

        return string.Concat(kept);
    }
}
