using Dike.Storage.Files;

namespace Dike.Node.Shards;

/// <summary>
/// Makes turns fewer and fuller while many callers send commands: a thread yields its core before it takes a turn, as the journal does before a
/// write. A lone caller never waits for that. Threads share it without a lock, because a stale value costs only one yield more or less.
/// </summary>
internal sealed class TurnPace(TimeProvider clock, Action yield)
{
    private const int FewCommands = 2;

    private readonly WritePace _pace = new(clock, yield, FewCommands);

    /// <summary>Ticks count too, so that a node whose callers have left stops yielding.</summary>
    public void OnTurn(IReadOnlyList<ShardInput> inputs, bool isTick)
    {
        int commands = 0;
        for (int index = 0; index < inputs.Count; index++)
        {
            if (inputs[index] is CallReceived { Call.IsQuery: false })
            {
                commands++;
            }
        }

        if (commands > 0 || isTick)
        {
            _pace.OnWrite(commands);
        }
    }

    public void AwaitMore() => _pace.AwaitMore();
}
