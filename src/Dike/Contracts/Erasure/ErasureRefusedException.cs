namespace Dike;

/// <summary>Rolls back a command whose <see cref="CommandContext.Erase"/> the group refuses.</summary>
internal sealed class ErasureRefusedException : Exception;
