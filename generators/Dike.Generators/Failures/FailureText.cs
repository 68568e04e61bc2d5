namespace Dike.Generators.Failures;

/// <summary>The words for an exception of a generator or an analyzer.</summary>
internal static class FailureText
{
    public const string Id = "DIKE0000";

    private const int Frames = 6;

    /// <summary>One line, because build logs and editors cut a message at its first line break.</summary>
    public static string Of(Exception failure)
    {
        Exception cause = failure.GetBaseException();
        IEnumerable<string> lines = LinesOf(cause.Message).Concat(LinesOf(cause.StackTrace).Take(Frames));
        return $"{cause.GetType().Name}: {string.Join(" ", lines)}";
    }

    private static IEnumerable<string> LinesOf(string? text) =>
        (text ?? "").Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(line => line.Trim());
}
