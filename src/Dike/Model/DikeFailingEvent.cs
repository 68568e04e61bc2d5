namespace Dike;

/// <summary>An event that a consumer keeps failing on. The later events of its partition wait.</summary>
/// <param name="Id">Names it for a skip.</param>
/// <param name="Key">The key that published it.</param>
/// <param name="Type">The name under which its type is declared.</param>
/// <param name="Attempts">The current leader's failed attempts.</param>
/// <param name="Error">Why the last one failed.</param>
public sealed record DikeFailingEvent(Guid Id, string Key, string Type, int Attempts, string Error);
