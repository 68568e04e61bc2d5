namespace Dike.Node;

/// <summary>The process that holds a caller's request and so runs its reply delegate: a node's incarnation and boot.</summary>
/// <param name="Incarnation">The node's incarnation.</param>
/// <param name="Boot">Its start.</param>
internal readonly record struct Holder(ulong Incarnation, ulong Boot);
