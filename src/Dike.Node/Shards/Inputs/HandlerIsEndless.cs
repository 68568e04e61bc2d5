namespace Dike.Node.Shards;

/// <summary>A handler or procedure has used up its time on the processor.</summary>
/// <param name="Running">Where it runs.</param>
/// <param name="Number">Its <see cref="RunningHandler.Number"/>.</param>
/// <param name="Limit">That time.</param>
/// <param name="Abandon">Lets the node end without waiting for its thread.</param>
internal sealed record HandlerIsEndless(RunningHandler Running, long Number, TimeSpan Limit, Action Abandon) : ShardInput;
