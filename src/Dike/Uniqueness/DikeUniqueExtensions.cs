using System.Diagnostics.CodeAnalysis;

namespace Dike.Uniqueness;

/// <summary>Values that at most one owner has, such as e-mail addresses. The nodes need <c>AddUniqueValues()</c>.</summary>
/// <remarks>They have their own namespace, because a machine named Unique gets accessors of the same name.</remarks>
public static class DikeUniqueExtensions
{
    /// <summary>One value, to claim or release as part of a transaction.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="set">Names the values among which it is unique, such as "email". 1 to 128 characters.</param>
    /// <param name="value">Any string. Null and empty are no value, so their calls do nothing.</param>
    /// <param name="ignoreCase">Whether the call covers every spelling of the value, in upper or lower case.</param>
    /// <returns>What has the commands. By itself it claims nothing.</returns>
    public static DikeUniqueCommands Unique(this IDikeTransaction transaction, string set, [AllowNull] string value, bool ignoreCase = false)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        value ??= "";

        // The ring in a transaction's options is meant for the user's machines.
        ICallChannel channel = transaction.Get(UniqueContract.Client, UniqueContract.KeyOf(set, value), UniqueContract.Name);
        return new(value.Length == 0 ? null : channel, UniqueContract.SpellingOf(value, ignoreCase));
    }

    /// <summary>One value, to look up, or to claim or release by itself.</summary>
    /// <param name="dike">The client.</param>
    /// <param name="set">As in a transaction.</param>
    /// <param name="value">Any string. Null and empty are no value, so their calls do nothing.</param>
    /// <param name="ignoreCase">Whether the call covers every spelling of the value, in upper or lower case.</param>
    /// <param name="options">The options of its calls.</param>
    /// <returns>What has the calls. By itself it sends nothing.</returns>
    public static DikeUniqueValue Unique(
        this IDikeClient dike, string set, [AllowNull] string value, bool ignoreCase = false, DikeCallOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(dike);
        value ??= "";
        ICallChannel channel = dike.Get(UniqueContract.Client, UniqueContract.KeyOf(set, value), options);
        bool hasOneTry = options is { IdempotencyKey: not null } or { CommandId: not null };
        return new(value.Length == 0 ? null : channel, UniqueContract.SpellingOf(value, ignoreCase), hasOneTry);
    }
}
