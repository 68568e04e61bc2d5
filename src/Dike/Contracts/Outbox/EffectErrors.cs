namespace Dike;

/// <summary>
/// The stored form of an effect's error. It also says whether the effect may have happened, because another member would change the schema of
/// every machine that takes an <see cref="EffectResult"/>. An error without the mark, as all before level 7, may have happened.
/// </summary>
internal static class EffectErrors
{
    /// <summary>The error of an effect that was stopped while no attempt ran.</summary>
    public const string Stopped = "It was stopped.";

    /// <summary>It names Dike, so that no error of a service ends with it by chance. Logs and states hold it, so it must not change.</summary>
    private const string NoEffect = " (Dike: it had no effect.)";

    public static bool MayHaveHappened(string? stored) => stored is null || !stored.EndsWith(NoEffect, StringComparison.Ordinal);

    public static string? WithoutMark(string? stored)
    {
        while (!MayHaveHappened(stored))
        {
            stored = stored![..^NoEffect.Length];
        }

        return stored;
    }

    public static string? ToStored(string? error, bool mayHaveHappened) =>
        error is null || mayHaveHappened ? WithoutMark(error) : WithoutMark(error) + NoEffect;
}
