namespace Dike;

/// <summary>Rolls back a command that was asked and defers its reply. Tickets belong to sessions, and a request has none.</summary>
internal sealed class DeferredAskException() : Exception(Reason)
{
    public const string Reason = "It returns Reply.Defer, which cannot answer a request. Send it a message, and let it send one back.";
}
