namespace Dike;

/// <summary>One value of an indexed member.</summary>
/// <typeparam name="T">The member's type.</typeparam>
/// <param name="Value">As one of its keys stores it.</param>
/// <param name="Count">How many keys hold it.</param>
public sealed record DikeValueCount<T>(T Value, long Count);
