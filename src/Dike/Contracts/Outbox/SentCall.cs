namespace Dike;

/// <summary>A message as <see cref="CommandContext.Sent"/> shows it to unit tests.</summary>
/// <param name="Ring">The target's ring, which is the name of its machine unless the command chose another.</param>
/// <param name="Key">The target's key.</param>
/// <param name="Command">The wire name of the command.</param>
/// <param name="Arguments">Its arguments: null for none, the one there is, or a tuple of all.</param>
public sealed record SentCall(string Ring, string Key, string Command, object? Arguments);
