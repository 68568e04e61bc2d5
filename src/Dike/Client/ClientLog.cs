using Microsoft.Extensions.Logging;

namespace Dike.Client;

/// <summary>Every diagnostic of the client, with fixed event ids from 100 on. Nothing per call above Debug.</summary>
internal static partial class ClientLog
{
    [LoggerMessage(100, LogLevel.Debug, "Connected to {Address}.")]
    public static partial void Connected(ILogger logger, string address);

    [LoggerMessage(101, LogLevel.Debug, "Connecting to {Address} failed: {Reason}")]
    public static partial void ConnectFailed(ILogger logger, string address, string reason);

    [LoggerMessage(102, LogLevel.Information, "The connection to {Address} ended: {Reason}")]
    public static partial void ConnectionEnded(ILogger logger, string address, string reason);

    [LoggerMessage(EventId = 103, Message = "The connection to {Address} was cut: {Reason}")]
    public static partial void ConnectionCut(ILogger logger, LogLevel level, string address, string reason);

    [LoggerMessage(104, LogLevel.Debug, "A one-way command may be lost: {Reason}")]
    public static partial void OneWayLost(ILogger logger, string reason);
}
