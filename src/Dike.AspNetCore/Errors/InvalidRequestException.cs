using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Errors;

/// <summary>A part of the request is invalid, so nothing was sent. The message is meant for the HTTP caller.</summary>
internal sealed class InvalidRequestException(string place, string message, int status = StatusCodes.Status400BadRequest)
    : BadHttpRequestException(message, status)
{
    public string Place => place;

    /// <summary>The broken validation attributes, if they are the cause.</summary>
    public IReadOnlyList<(string Place, string Message)> Faults { get; init; } = [];
}
