namespace Dike;

/// <summary>What an operator wants to do in the dashboard. The policy of <c>AllowDikeWorkflowActions</c> gets it as its resource.</summary>
/// <param name="Name"><c>retry</c>, <c>cancel</c> or <c>signal</c>.</param>
/// <param name="Ring">The ring of the instance, as the cluster spells it.</param>
/// <param name="Key">Its key.</param>
public sealed record DikeWorkflowAction(string Name, string Ring, string Key);
