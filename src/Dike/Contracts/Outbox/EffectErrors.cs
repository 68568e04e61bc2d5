namespace Dike;

/// <summary>
/// The stored form of an effect's error. It also has the code, and says whether the effect may have happened, because another member would change
/// the schema of every machine that takes an <see cref="EffectResult"/>. An error without the mark, as all before level 7, may have happened.
/// </summary>
internal static class EffectErrors
{
    /// <summary>The error of an effect that was stopped while no attempt ran.</summary>
    public const string Stopped = "It was stopped.";

    /// <summary>It names Dike, so that no error of a service ends with it by chance. Logs and states hold it, so it must not change.</summary>
    private const string NoEffect = " (Dike: it had no effect.)";

    /// <summary>Likewise around a code, which comes before <see cref="NoEffect"/>.</summary>
    private const string BeforeCode = " (Dike: code '", AfterCode = "'.)";

    public static bool MayHaveHappened(string? stored) => stored is null || !stored.EndsWith(NoEffect, StringComparison.Ordinal);

    public static string? CodeOf(string? stored)
    {
        string? rest = MayHaveHappened(stored) ? stored : stored![..^NoEffect.Length];
        int mark = FindCodeMark(rest);
        return mark < 0 ? null : FailureCodes.Unescape(rest![(mark + BeforeCode.Length)..^AfterCode.Length]);
    }

    public static string? WithoutMark(string? stored)
    {
        while (true)
        {
            int mark = MayHaveHappened(stored) ? FindCodeMark(stored) : stored!.Length - NoEffect.Length;
            if (mark < 0)
            {
                return stored;
            }

            stored = stored![..mark];
        }
    }

    public static string? ToStored(string? error, bool mayHaveHappened, string? code)
    {
        if (error is null)
        {
            return null;
        }

        string codeMark = string.IsNullOrEmpty(code) ? "" : BeforeCode + FailureCodes.Escape(code) + AfterCode;
        return WithoutMark(error) + codeMark + (mayHaveHappened ? "" : NoEffect);
    }

    /// <returns>Where the mark of a code begins that ends the error, or -1.</returns>
    private static int FindCodeMark(string? stored) => stored is not null && stored.EndsWith(AfterCode, StringComparison.Ordinal)
        ? stored.AsSpan(..^AfterCode.Length).LastIndexOf(BeforeCode, StringComparison.Ordinal)
        : -1;
}
