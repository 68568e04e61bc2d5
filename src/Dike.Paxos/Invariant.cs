using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace Dike.Paxos;

/// <summary>
/// The asserts of the core: always on, also in Release. A broken one means that a promise made to the rest of the group cannot be kept;
/// the caller stops the group and keeps what is on disk as evidence.
/// </summary>
internal static class Invariant
{
    /// <exception cref="InvariantViolatedException"><paramref name="condition"/> does not hold.</exception>
    public static void Require([DoesNotReturnIf(false)] bool condition, [CallerArgumentExpression(nameof(condition))] string expression = "")
    {
        if (!condition)
        {
            Fail(expression, null);
        }
    }

    /// <summary>As above, with the values; they are formatted only when the condition does not hold.</summary>
    /// <exception cref="InvariantViolatedException"><paramref name="condition"/> does not hold.</exception>
    public static void Require(
        [DoesNotReturnIf(false)] bool condition,
        [InterpolatedStringHandlerArgument(nameof(condition))] InvariantMessage values,
        [CallerArgumentExpression(nameof(condition))] string expression = "")
    {
        if (!condition)
        {
            Fail(expression, values.Text);
        }
    }

    // Apart, so that what is left of an assert in its caller is one comparison.
    [DoesNotReturn]
    private static void Fail(string expression, StringBuilder? values) =>
        throw new InvariantViolatedException(values is null ? $"Does not hold: {expression}" : $"Does not hold: {expression} ({values})");
}

/// <summary>Formats the values of an assert, and nothing while it holds: asserts stay cheap enough to stay on.</summary>
[InterpolatedStringHandler]
internal readonly struct InvariantMessage
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public InvariantMessage(int literalLength, int formattedCount, bool condition, out bool isNeeded)
    {
        isNeeded = !condition;
        Text = condition ? null : new StringBuilder(literalLength + formattedCount);
    }

    /// <summary>A single reference: every call of a method clears the messages of all its asserts.</summary>
    public StringBuilder? Text { get; }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AppendLiteral(string value) => Text!.Append(value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AppendFormatted<T>(T value) => Append(Text!, value);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Append<T>(StringBuilder text, T value) => text.Append(CultureInfo.InvariantCulture, $"{value}");
}
