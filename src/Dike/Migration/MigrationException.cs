namespace Dike.Migration;

/// <summary>A value of another build cannot be converted without a guess or a loss. The message says what to change.</summary>
internal sealed class MigrationException(string message) : Exception(message);
