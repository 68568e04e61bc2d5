using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>Where answers to a caller go: its connection, or a caller within the node. The owner of a <see cref="CallTicket"/>.</summary>
internal interface IAnswerSink
{
    /// <summary>What the caller's connection may hold on this node; null for one without a connection.</summary>
    ConnectionBudget? Budget => null;

    /// <summary>Takes the answer; never blocks. A caller that is gone gets nothing.</summary>
    void Answer(Frame answer);
}
