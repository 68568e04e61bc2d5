using System.Buffers.Binary;
using Dike.Testing.Checkers;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// One command of a user as it went out: the frame that was sent last, and whether somebody else has sent a copy of it. Always holds: an id of which a copy is about is never forgotten,
/// because the copy may take effect whatever becomes of the call. Made by the <see cref="SimulatedClient"/>, kept by <see cref="SentCommands"/>.
/// </summary>
/// <param name="decode">Reads the value of an answer.</param>
internal sealed class SentCommand(Func<ReadOnlyMemory<byte>, long> decode)
{
    private readonly List<CommandId> _givenUp = [];
    private bool _isCopied;
    private Operation? _operation;

    /// <summary>What was sent last, or null.</summary>
    public Call? Last { get; private set; }

    /// <summary>The id under which it was sent last, or null if it never was.</summary>
    public CommandId? Id => Last?.CommandId;

    /// <summary>Whether another copy tells anything: of one that certainly took no effect a copy would be a new command that nobody gave.</summary>
    public bool MayBeCopied => Last is not null && _operation?.End != OperationEnd.NotApplied;

    /// <summary>Ids that the client has replaced by others while a copy under them was on its way.</summary>
    public IReadOnlyList<CommandId> GivenUp => _givenUp;

    /// <summary>The argument by which the frames of a run's commands are told apart: all commands carry it last, and no two the same.</summary>
    public static long ArgumentOf(Call call) => BinaryPrimitives.ReadInt64LittleEndian(call.Arguments.Span[^sizeof(long)..]);

    /// <summary>The client sends it.</summary>
    public void Sent(Call call)
    {
        if (_isCopied && Id is { } before && before != call.CommandId)
        {
            _givenUp.Add(before);
            _isCopied = false;
        }

        Last = call;
    }

    /// <summary>Gives somebody else a copy to send.</summary>
    public Call Copy()
    {
        Paxos.Invariant.Require(MayBeCopied, $"{Id}, {_operation?.End}");
        _isCopied = true;
        return Last!;
    }

    /// <summary>What the user may conclude from what the client's core says: it vouches for what it sent itself, not for a copy that somebody else sent under the same id.</summary>
    public OperationEnd Judge(OperationEnd end) => end == OperationEnd.NotApplied && _isCopied ? OperationEnd.Unknown : end;

    /// <summary>The call has ended so.</summary>
    public void Ended(Operation operation) => _operation = operation;

    /// <summary>Why the answer to a copy contradicts what the user was told, or null.</summary>
    public string? Contradiction(CallResult answer)
    {
        if (_operation is not { End: OperationEnd.Done or OperationEnd.Rejected or OperationEnd.Failed } told)
        {
            return null;
        }

        bool isSame = answer.Status switch
        {
            CallStatus.Done => told.End == OperationEnd.Done && decode(answer.Value) == told.Value,
            CallStatus.Rejected => told.End == OperationEnd.Rejected,
            CallStatus.Failed => told.End == OperationEnd.Failed,
            _ => true,
        };
        return isSame ? null : $"{OperationText.Of(told)}: a copy of it was answered with {answer.Status} {(answer.Status == CallStatus.Done ? decode(answer.Value) : 0)}";
    }
}
