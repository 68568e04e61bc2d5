using Dike.Compatibility;
using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// Keeps unique values from keys that expire. An expiry could only release them by a message, which may arrive after the key has claimed them again.
/// </summary>
internal static class UniqueOwners
{
    public const string Machine = "dike.unique";

    /// <exception cref="InvalidOperationException">The transaction claims a value for one of its keys that expires.</exception>
    public static void Check(IReadOnlyList<KeyedRequest> commands)
    {
        for (int index = 0; index < commands.Count; index++)
        {
            if (commands[index] is { Machine: Machine, Method.Name: "Claim" } claim)
            {
                RequireLasting(new WireReader(claim.Arguments.Span).String(KeyRing.MaxKeyBytes), commands);
            }
        }
    }

    private static void RequireLasting(string owner, IReadOnlyList<KeyedRequest> commands)
    {
        // A cart that expires may have the key of a customer who stays.
        KeyedRequest[] own = [.. commands.Where(command => command.Key == owner)];
        if (own.Length > 0 && own.All(command => command.Schema?.Sheet.Find(LineKind.Command, "DikeExpire") is not null))
        {
            throw new InvalidOperationException(
                $"A key of '{own[0].Machine}' cannot own a unique value, because the value would stay taken after the key expires. "
                + "The transaction was not sent. Remove ExpireAfter, and release the value in the transaction that forgets the key.");
        }
    }
}
