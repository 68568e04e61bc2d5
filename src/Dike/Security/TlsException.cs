namespace Dike.Security;

/// <summary>A TLS failure that lasts until a certificate or setting is changed.</summary>
internal sealed class TlsException(string message, Exception? inner = null) : IOException(message, inner);
