namespace Dike;

/// <summary>Rolls back a command whose <see cref="CommandContext.Forget()"/> or <see cref="CommandContext.Erase()"/> the group refuses.</summary>
/// <param name="code">The code of the rejection.</param>
/// <param name="message">Its message, which is replicated.</param>
internal sealed class DeletionRefusedException(string code, string message) : Exception(message)
{
    public string Code => code;
}
