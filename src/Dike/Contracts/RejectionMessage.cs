using System.ComponentModel;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace Dike;

/// <summary>
/// An interpolated string that is written in the invariant culture. The message of a rejection is replicated, so it must not depend on the host. The compiler makes and fills it; nobody names it.
/// </summary>
/// <param name="literalLength">How many characters stand outside the holes.</param>
/// <param name="formattedCount">How many holes there are.</param>
[InterpolatedStringHandler]
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct RejectionMessage(int literalLength, int formattedCount)
{
    private DefaultInterpolatedStringHandler _text = new(literalLength, formattedCount, CultureInfo.InvariantCulture);

    /// <inheritdoc cref="DefaultInterpolatedStringHandler.AppendLiteral"/>
    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    /// <inheritdoc cref="DefaultInterpolatedStringHandler.AppendFormatted{T}(T, int, string?)"/>
    public void AppendFormatted<T>(T value, int alignment = 0, string? format = null) => _text.AppendFormatted(value, alignment, format);

    /// <inheritdoc cref="DefaultInterpolatedStringHandler.AppendFormatted(string?, int, string?)"/>
    public void AppendFormatted(string? value, int alignment = 0, string? format = null) => _text.AppendFormatted(value, alignment, format);

    /// <inheritdoc cref="DefaultInterpolatedStringHandler.AppendFormatted(object?, int, string?)"/>
    public void AppendFormatted(object? value, int alignment = 0, string? format = null) => _text.AppendFormatted(value, alignment, format);

    /// <inheritdoc cref="DefaultInterpolatedStringHandler.AppendFormatted(ReadOnlySpan{char}, int, string?)"/>
    public void AppendFormatted(scoped ReadOnlySpan<char> value, int alignment = 0, string? format = null) => _text.AppendFormatted(value, alignment, format);

    internal string Take() => _text.ToStringAndClear();
}
