using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>Makes the outcome that ends an effect, with the arguments of its result command.</summary>
internal static class FinalOutcomes
{
    public static AttemptOutcome OfSuccess(EffectAttempt attempt, Func<byte[]> encode, int maxBytes)
    {
        AttemptOutcome outcome = Of(attempt.Policy, null, encode, maxBytes);
        if (attempt.FailsIfUnstored && outcome.Error is { } unstored)
        {
            return OfFailure(attempt.Policy, attempt.Id, unstored, mayHaveHappened: true, maxBytes);
        }

        return outcome;
    }

    public static AttemptOutcome OfFailure(
        EffectPolicy effect, Guid id, string error, bool mayHaveHappened, int maxBytes = int.MaxValue, string? code = null) =>
        Of(effect, error, () => effect.Handler.EncodeFailure(id, error, mayHaveHappened, code), maxBytes);

    /// <summary>A success that cannot be stored becomes a dead letter. To report it as a failure would be a wrong answer.</summary>
    private static AttemptOutcome Of(EffectPolicy effect, string? error, Func<byte[]> encode, int maxBytes)
    {
        if (effect.Handler.Result is not { } command)
        {
            return new AttemptOutcome(error, IsFinal: true);
        }

        try
        {
            byte[] result = encode();
            return result.Length > maxBytes ? Unstored("it takes more than half of Dike:Limits:MaxCommandBytes.")
                : effect.Machine.Check(command.Tag, result) == Fit.No ? Unstored("it has a null where its type allows none.")
                : new AttemptOutcome(error, IsFinal: true, result);
        }
#pragma warning disable CA1031 // Writing a value runs the getters and converters of its type.
        catch (Exception refusal)
#pragma warning restore CA1031
        {
            return Unstored(refusal.Message);
        }

        static AttemptOutcome Unstored(string why) => new(OutboxTable.Shorten($"It ran, but its result cannot be stored: {why}"), IsFinal: true);
    }
}
