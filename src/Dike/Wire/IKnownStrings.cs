namespace Dike.Wire;

/// <summary>Strings that exist already, so that a reader need not allocate them again.</summary>
internal interface IKnownStrings
{
    /// <summary>An equal string, or null.</summary>
    string? Find(ReadOnlySpan<char> text);
}
