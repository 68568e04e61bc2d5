namespace Dike.Json;

/// <summary>The encoded arguments would exceed their limit. A few bytes of JSON can stand for many, as <c>0</c> does for a decimal.</summary>
internal sealed class ArgumentsTooLargeException(int maxBytes) : Exception($"The arguments take more than {maxBytes} bytes.");
