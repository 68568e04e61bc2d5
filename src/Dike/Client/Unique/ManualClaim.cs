using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Client;

/// <summary>A claim that a program makes by hand.</summary>
/// <param name="Value">The value's key in <c>dike.unique</c>.</param>
/// <param name="Owner">The owner.</param>
/// <param name="Spelling">See <see cref="UniqueContract.SpellingOf"/>.</param>
internal sealed record ManualClaim(string Value, string Owner, string Spelling)
{
    private const int OwnerHashLength = 16;

    /// <summary>The rings in which the claim's transaction has run a command on the owner. Only that shows that the owner is a key.</summary>
    public string[] Rings { get; init; } = [];

    /// <summary>The key in <c>dike.unique</c> whose owner is the <see cref="Link"/>.</summary>
    public string LinkKey => LinkKeyOf(Value, Owner);

    /// <summary>What is stored so that the value can be freed once its owner is gone.</summary>
    public string Link => $"{Spelling}\n{string.Join('\t', Rings)}\n{Owner}";

    public static string LinkKeyOf(string value, string owner) => $"{value}~{UniqueContract.Hash(owner)[..OwnerHashLength]}";

    /// <summary>The value that a key of <c>dike.unique</c> has a link of, or null if it is of another kind.</summary>
    public static string? LinkedBy(string key) =>
        key.Length > OwnerHashLength && key[^(OwnerHashLength + 1)] == '~' ? key[..^(OwnerHashLength + 1)] : null;

    public static ManualClaim OfLink(string value, string link)
    {
        string[] lines = link.Split('\n', 3);
        return new(value, lines[2], lines[0]) { Rings = lines[1].Split('\t') };
    }

    /// <summary>Null for any other call.</summary>
    public static ManualClaim? Of(KeyedRequest call)
    {
        if (call is not { Ring: UniqueContract.Name, Machine: UniqueContract.Name, Method.Name: "Claim" })
        {
            return null;
        }

        var reader = new WireReader(call.Arguments.Span);
        return new(call.Key, reader.String(int.MaxValue), reader.String(int.MaxValue));
    }
}
