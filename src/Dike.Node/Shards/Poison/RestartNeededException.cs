namespace Dike.Node.Shards;

/// <summary>Why a node has ended itself: only a new process can get past the user's code.</summary>
internal sealed class RestartNeededException(string message, Exception? inner = null) : Exception(message, inner);
