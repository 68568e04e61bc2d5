namespace Dike;

/// <summary>An item, key or value that a write has put into a state collection, or taken out of it.</summary>
/// <param name="Member">The collection's name.</param>
/// <param name="Part">1 for the value of a dictionary's entry, and otherwise 0.</param>
/// <param name="IsAdded">Whether it was put in.</param>
/// <param name="Export">
/// Gives its bytes. Call it between commands: a borrowed value is then both added and removed with the same bytes, whatever was done to it.
/// </param>
internal readonly record struct WrittenValue(string Member, int Part, bool IsAdded, Func<byte[]> Export);
