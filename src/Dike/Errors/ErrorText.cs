using System.Net.Sockets;

namespace Dike;

/// <summary>The wording of errors that the layers below the client share with it.</summary>
internal static class ErrorText
{
    /// <summary>What an error says of a read.</summary>
    public const string Unchanged = "Nothing was changed.";

    private const int ShownKeyCharacters = 16;

    public static DikeConfigurationException BadAddress(string address) => new(
        $"'{address}' is not an address. Give host:port, for example 127.0.0.1:7400, dike-0.dike:7400 or [::1]:7400, with a port of 0 to 65535.",
        CommandId.None);

    public static DikeConfigurationException CannotListen(string address, SocketException cause)
    {
        string fix = cause.SocketErrorCode switch
        {
            SocketError.AddressAlreadyInUse => "Another process listens there: stop it, or configure another port (port 0 takes a free one).",
            SocketError.AddressNotAvailable => "The address is not one of this machine: configure one that is, or 0.0.0.0 for all.",
            SocketError.AccessDenied => "The process may not use that port: configure one of 1024 or more.",
            SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain =>
                "The name is unknown here: configure an address, or a name that resolves.",
            _ => "Configure another address.",
        };
        return new($"Cannot listen at {address}: {cause.Message}. {fix} Nothing was started.", CommandId.None, inner: cause);
    }

    public static string CanceledMessage(CommandId commandId, Outcome outcome, bool isRead) =>
        $"The caller stopped waiting. {(isRead && outcome == Outcome.NotApplied ? Unchanged : Fate(commandId, outcome))}";

    /// <summary>What became of a command, as a sentence.</summary>
    public static string Words(Outcome outcome) => outcome switch
    {
        Outcome.NotApplied => "It was not applied and never will be.",
        Outcome.Refused => Unchanged,
        Outcome.Applied => "It was applied.",
        Outcome.Unknown => "It may have been applied, or may still be.",
    };

    public static string Fate(CommandId id, Outcome outcome) => id == CommandId.None || outcome != Outcome.Unknown
        ? Words(outcome)
        : $"{Words(outcome)} A retry is safe under the same id: DikeCallOptions.CommandId = {id}.";

    /// <summary>The beginning of a key.</summary>
    public static string ShortKey(string key)
    {
        int shown = Math.Min(key.Length, ShownKeyCharacters);
        shown -= shown < key.Length && char.IsHighSurrogate(key[shown - 1]) ? 1 : 0;
        return shown == key.Length ? key : $"{key[..shown]}…";
    }

    /// <summary>Names the command that refused a transaction. Groups store this text, so it must not change.</summary>
    public static string StepName(string machine, string? command, string key) => $"{machine}.{command} of key '{ShortKey(key)}'";
}
