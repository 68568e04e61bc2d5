using System.Buffers.Binary;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

/// <summary>Submits layout updates to this node's replica of the directory, one at a time and in one session. Owned by the shard.</summary>
internal sealed class DirectoryWriter(Action<CallReceived, Moment> submit) : IAnswerSink
{
    private const string Name = DirectoryMachine.WireName;
    private const int TimeoutMs = 5_000;

    private CommandId _last;
    private long _earliestStart;
    private Action<CallResult>? _onAnswer;

    public bool IsBusy => _onAnswer is not null;

    public void Update(long version, ClusterLayout change, Action<CallResult> onAnswer, in Moment now)
    {
        var recorder = new CallRecorder();
        _ = recorder.DirectoryMachine(Name).UpdateAsync(version, change);
        Submit(recorder, onAnswer, now);
    }

    public void Split(long version, RingSplit step, Action<CallResult> onAnswer, in Moment now)
    {
        var recorder = new CallRecorder();
        _ = recorder.DirectoryMachine(Name).SplitAsync(version, step);
        Submit(recorder, onAnswer, now);
    }

    private void Submit(CallRecorder recorder, Action<CallResult> onAnswer, in Moment now)
    {
        _last = _last == CommandId.None
            ? new CommandId(_earliestStart > 0 ? _earliestStart : now.UtcTicks, now.Entropy, 1)
            : new CommandId(_last.SessionStart, _last.SessionNonce, _last.Sequence + 1);
        _onAnswer = onAnswer;
        var call = new Call(
            0, 0, Name, recorder.Method.Tag, false, Consistency.Linearizable, _last, _last.Sequence - 1, 1, TimeoutMs, Name, recorder.Arguments);
        submit(new CallReceived(new CallTicket(this, 0), call), now);
    }

    public void Answer(Frame answer)
    {
        var result = (CallResult)answer;
        if (result.Status == CallStatus.SessionExpired)
        {
            _last = CommandId.None;
            _earliestStart = result.Value.Length == sizeof(long) ? BinaryPrimitives.ReadInt64LittleEndian(result.Value.Span) : 0;
        }

        (Action<CallResult>? onAnswer, _onAnswer) = (_onAnswer, null);
        onAnswer?.Invoke(result);
    }
}
