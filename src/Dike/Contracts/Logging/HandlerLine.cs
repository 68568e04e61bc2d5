using Microsoft.Extensions.Logging;

namespace Dike;

/// <summary>A line that a handler has logged.</summary>
/// <param name="Level">Its level.</param>
/// <param name="Id">Its event.</param>
/// <param name="State">Its text and properties.</param>
/// <param name="Error">The exception that the handler gave, or null.</param>
/// <param name="Scopes">The handler's open scopes, the outermost first.</param>
internal sealed record HandlerLine(LogLevel Level, EventId Id, LogState State, Exception? Error, LogState[] Scopes);
