using System.Buffers;

namespace Dike.Security;

/// <summary>What a cluster's secret, or a list of them, may look like. No message quotes one.</summary>
internal static class SecretFormat
{
    public const string Setting = "Dike:Cluster:Secret";

    /// <summary>The setting's names, for a message that a node, a client or the tool may show.</summary>
    public const string Names = $"{Setting} (a client: Secret; dike: DIKE_SECRET)";

    public const string Recipe = "'openssl rand -hex 32'";

    // Any caller can read a node's certificate, and test guesses against it offline.
    private const int MinLength = 32;
    private const int MaxLength = 512;
    private const int MaxCount = 8;
    private const string Advice = $"give 32 to 512 random characters without spaces, as from {Recipe}. Separate several secrets by commas";
    private const string Guessable = "easy to guess, because it has words, repeats or sequences";
    private const string Wrapped = "wrapped in quotes or brackets, or joined by something other than a comma";
    private const string Rotation = "If a running cluster has this very value, first rotate to a new secret under the release that it runs";

    /// <summary>What other syntaxes put around and between the items of a list.</summary>
    private static readonly char[] ListMarks = ['"', '\'', '`', '[', ']', '{', '}', '(', ')', '<', '>', ';', '|', '\\'];

    private static readonly SearchValues<char> Base64 = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=-_");

    /// <summary>Keeps empty items, so that <c>$OLD,$NEW</c> with an unset variable is refused.</summary>
    public static string[] Split(string list) => list.Trim().Split([',', '\n'], StringSplitOptions.TrimEntries);

    /// <summary>What is wrong with a setting's value, and what to do about it; null if nothing is.</summary>
    public static (string Fault, string Fix)? Refuse(string list)
    {
        if (list.Trim() is ['"', .., '"'] or ['\'', .., '\''] or ['[', .., ']'])
        {
            return (Wrapped, FixOf(Wrapped));
        }

        string[] secrets = Split(list);
        if (secrets.Length > MaxCount)
        {
            return ($"a list of {secrets.Length}", $"give at most {MaxCount} secrets");
        }

        foreach ((int index, string secret) in secrets.Index())
        {
            if (FaultOf(secret) is { } fault)
            {
                return (secrets.Length == 1 ? fault : $"a list whose item {index + 1} is {fault}", FixOf(fault));
            }
        }

        return null;
    }

    /// <summary>Whether a text that stands in the wrong place may be a generated secret, which a message must not repeat.</summary>
    public static bool Resembles(string? text) =>
        Split(text ?? "").Any(item => item.Length >= MinLength && !item.AsSpan().ContainsAnyExcept(Base64));

    /// <summary>Releases up to 0.6 took such values, and a node must share a secret with its peers throughout an upgrade.</summary>
    private static string FixOf(string fault) => fault is Guessable or Wrapped ? $"{Advice}. {Rotation}" : Advice;

    /// <summary>A generated password may have any of the marks, but not beside a whole secret.</summary>
    private static bool HoldsSecrets(string item) => item.Split(ListMarks) is { Length: > 1 } parts
        && (Array.Exists(parts, Resembles) || item.Split(';').Count(part => part.Length >= MinLength) > 1);

    private static string? FaultOf(string secret) => secret switch
    {
        "" => "empty, as an unset variable is",
        ['$', '(' or '{', .., ')' or '}'] => "a variable or command that was not expanded",
        _ when HoldsSecrets(secret) => Wrapped,
        { Length: < MinLength } => "too short",
        { Length: > MaxLength } => "too long",
        _ when secret.AsSpan().ContainsAnyExceptInRange('!', '~') => "not printable ASCII without spaces",
        _ when Guessability.IsGuessable(secret) => Guessable,
        _ => null,
    };
}
