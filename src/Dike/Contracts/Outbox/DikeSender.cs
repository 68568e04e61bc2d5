namespace Dike;

/// <summary>Where a message comes from. To answer: <c>context.Send&lt;Order&gt;(sender.Key, sender.Ring)</c>.</summary>
/// <param name="Ring">The sender's ring.</param>
/// <param name="Key">The key of the command that sent it.</param>
public sealed record DikeSender(string Ring, string Key);
