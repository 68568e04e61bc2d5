using System.Text;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Words the refusal of a declared value, and finds which value a refusal is about.</summary>
internal static class UniqueRefusal
{
    private const string Opening = "The value of '";

    /// <summary>It does not name the owner, because users see it.</summary>
    public static string Of(UniqueValue gain) =>
        $"{Opening}{gain.Rule}' is taken, so key '{ErrorText.ShortKey(gain.Key)}' cannot have it in {gain.Paths}.";

    /// <summary>The name of the rule or set, or null if the rejection is a handler's own.</summary>
    public static string? NameIn(CallRequest request, string code, string message, ReadOnlySpan<byte> culprit)
    {
        if (code != UniqueContract.TakenCode || request is not KeyedRequest call)
        {
            return null;
        }

        if (message.StartsWith(Opening, StringComparison.Ordinal))
        {
            return message[Opening.Length..].Split('\'')[0];
        }

        string step = Encoding.UTF8.GetString(culprit);
        KeyedRequest? claim = call.Commands is { } commands
            ? commands.FirstOrDefault(one => ErrorText.StepName(one.Machine, one.Method.Name, one.Key) == step)
            : call;
        return claim?.Machine == UniqueContract.Name ? UniqueContract.SetOf(claim.Key) : null;
    }
}
