namespace Dike.Client;

/// <summary>The first so many keys with a prefix that follow a key, which is empty at the start.</summary>
internal readonly record struct KeyRange(string Prefix, string After, int Count);
