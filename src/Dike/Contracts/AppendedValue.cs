using System.Collections;
using System.ComponentModel;

namespace Dike;

/// <summary>
/// For generated code. A parameter or member that was appended is not written while it is what a reader makes of its absence: so builds with and without it write the same bytes until it is used.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class AppendedValue
{
    /// <summary>Whether two values have the same bytes, which equal ones need not: 1.0 and 1.00 have not.</summary>
    /// <typeparam name="T">Their type.</typeparam>
    /// <param name="value">The value.</param>
    /// <param name="absent">What a reader takes where it is missing.</param>
    /// <param name="encode">Their codec.</param>
    /// <returns>True if <paramref name="value"/> may be left out.</returns>
    public static bool IsAsAbsent<T>(T value, T absent, Encode<T> encode) => (value, absent) switch
    {
        (null, _) or (_, null) => value is null && absent is null,
        _ when !typeof(T).IsValueType && value is ICollection one && absent is ICollection other && one.Count != other.Count => false,
        _ => EncodedArguments.Of(value, encode).AsSpan().SequenceEqual(EncodedArguments.Of(absent, encode)),
    };
}
