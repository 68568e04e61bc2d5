using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>Transactions on ledgers as a client would send them. The first character of a key is the number of its group.</summary>
internal static class Transact
{
    public static int GroupOf(string key) => key[0] - '0';

    public static GroupAddress AddressOf(string key) => new("ledger", "Ledger", key);

    public static TransactionStep Step(uint method, string key, long? argument = null) => new(method, key, argument is { } value ? Calls.Arguments(value) : default);

    public static BeginTransaction Begin(params TransactionStep[] steps) =>
        new([.. steps.GroupBy(step => GroupOf(step.Key)).OrderBy(group => group.Key).Select(group => new TransactionPart(AddressOf(group.First().Key), [.. group]))]);

    public static Call Send(this Caller caller, TransactionMessage message, string key = "1a") =>
        (message is AskCoordinator ? Calls.Query(TransactionPart.Tag, key) : caller.CommandWithoutArgument(TransactionPart.Tag, key)) with { Arguments = message.Encode(), TimeoutMs = 600_000 };

    public static Call Send(this Caller caller, params TransactionStep[] steps)
    {
        BeginTransaction begin = Begin(steps);
        return caller.Send(begin, begin.Parts[0].Address.Key);
    }
}
