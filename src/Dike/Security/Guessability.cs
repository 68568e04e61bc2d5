namespace Dike.Security;

/// <summary>
/// Tells a typed secret from a generated one, without a dictionary: it counts the characters that follow from those before them.
/// A generated secret has few, and one of words, repeats or sequences has more than half.
/// </summary>
internal static class Guessability
{
    private const string Sequences =
        "abcdefghijklmnopqrstuvwxyz zyxwvutsrqponmlkjihgfedcba 01234567890 09876543210 qwertyuiopasdfghjklzxcvbnm qwertz";

    /// <summary>The pairs of letters that make up most of English and its neighbours.</summary>
    private const string CommonPairs =
        "ab ac ad ag ai al am an ap ar as at ay ba be bl bo ca ce ch ck cl co cr ct da de di do ea ec ed el em en er es et ev ey fi fo ge gh go "
        + "ha he hi ho ia ic id ie ig il im in io ir is it iv ke la ld le li lo lu ly ma me mi mo mp my na nc nd ne ng ni no ns nt od of ol om on "
        + "op or os ot ou ow pa pe pl po pr qu ra rd re ri ro rs rt ry sa se sh si so sp st su ta te th ti to tr ts tu uc ul un up ur us ut ve vi "
        + "wa we wh wi wo yo";

    public static bool IsGuessable(string secret)
    {
        string text = secret.ToLowerInvariant();
        return 2 * Enumerable.Range(0, text.Length).Count(place => Follows(text, place)) > text.Length;
    }

    private static bool Follows(string text, int place)
    {
        if (text[place] is '-' or '_' or '.' || (!char.IsAsciiLetterOrDigit(text[place]) && text.AsSpan(0, place).Contains(text[place])))
        {
            return true;
        }

        if (place >= 1 && (text[place] == text[place - 1] || CommonPairs.AsSpan().Contains(text.AsSpan(place - 1, 2), StringComparison.Ordinal)))
        {
            return true;
        }

        if (place < 2)
        {
            return false;
        }

        ReadOnlySpan<char> triple = text.AsSpan(place - 2, 3);
        return Sequences.AsSpan().Contains(triple, StringComparison.Ordinal) || text.AsSpan(0, place).Contains(triple, StringComparison.Ordinal);
    }
}
