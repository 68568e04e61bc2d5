using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A command, or a part of a transaction, that was decided while it could not have its keys.</summary>
/// <param name="Slot">The slot at which it was decided.</param>
/// <param name="Since">The log time there, in ticks.</param>
/// <param name="CommandId">Its id. Its session says that it waits.</param>
/// <param name="Key">The key of its call.</param>
/// <param name="Method">The number of the command, or <see cref="TransactionPart.Tag"/>.</param>
/// <param name="Arguments">The serialized arguments.</param>
/// <exception cref="InvalidFrameException">It has the number of transactions, and its arguments are no message about one.</exception>
internal sealed record Waiter(Slot Slot, long Since, CommandId CommandId, string Key, uint Method, ReadOnlyMemory<byte> Arguments) : HeldCommand(Key, Method, Arguments)
{
    /// <summary>Null for a plain command.</summary>
    public TransactionMessage? Message { get; } = Method == TransactionPart.Tag
        ? Payloads.Decode(Arguments, ReadMessage)
        : null;

    public override bool HasCaller => true;

    /// <summary>The attempt that other groups hold their locks for while it waits, or null.</summary>
    public TransactionId? Attempt => Message is BeginTransaction { Plan: GatheredVotes votes } ? votes.Attempt : null;

    /// <summary>The keys that it needs, some perhaps twice.</summary>
    public IEnumerable<string> Keys => Message?.OwnSteps.Select(step => step.Key) ?? [Key];

    /// <summary>Whether it is a transaction that has waited too long to begin. Behind a key that each holds until a dead group is given up, the last would wait for hours, and commit long after its caller has gone.</summary>
    public bool IsOverdue(long logTime) => Message is BeginTransaction && logTime - Since > TransactionTable.LongestWait.Ticks;

    protected override CommandId IdAt(GroupId group, Slot slot, ulong timerSalt) => CommandId;

    private static TransactionMessage ReadMessage(ref WireReader reader) =>
        TransactionMessage.TryRead(ref reader) ?? throw new InvalidFrameException("a waiting command is no transaction");
}
