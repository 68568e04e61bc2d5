namespace Dike;

/// <summary>A request as <see cref="CommandContext.Asked"/> shows it to unit tests.</summary>
/// <param name="Id">What asking returned.</param>
/// <param name="Call">The target, its command and the arguments.</param>
/// <param name="ReplyCommand">The wire name of the command that gets the reply.</param>
/// <param name="Timeout">How long that command waits, or null.</param>
public sealed record AskedCall(Guid Id, SentCall Call, string ReplyCommand, TimeSpan? Timeout);
