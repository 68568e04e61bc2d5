namespace Dike.Node.Replicated;

/// <summary>What a command has learnt from its context that the log does not say. With these it does the same once more, although its tickets are answered by then and its timers set.</summary>
internal sealed class CommandFindings
{
    /// <summary>The tickets that it found open.</summary>
    public List<(long Slot, CommandId CommandId)> OpenTickets { get; } = [];

    /// <summary>How many timers it could set, if it wanted more.</summary>
    public int TimersLeft { get; set; } = int.MaxValue;
}
