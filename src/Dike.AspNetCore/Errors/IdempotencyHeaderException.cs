using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Errors;

/// <summary>The HTTP caller sent no usable key. The message is meant for that caller.</summary>
internal sealed class IdempotencyHeaderException(string reason) : BadHttpRequestException($"The header Idempotency-Key {reason}.");
