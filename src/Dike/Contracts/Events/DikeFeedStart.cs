namespace Dike;

/// <summary>A query's value, and the place in its key's feed at the same instant.</summary>
/// <typeparam name="T">The value's type.</typeparam>
/// <param name="Value">The value.</param>
/// <param name="Cursor">Reads exactly the key's events that the value does not reflect.</param>
/// <param name="Sequence">The value reflects the key's events up to this <see cref="DikeEvent.Sequence"/>, and no later one.</param>
public sealed record DikeFeedStart<T>(T Value, string Cursor, long Sequence);
