using Dike.Transport;

namespace Dike.Node;

/// <summary>An address that a node has reserved.</summary>
internal interface IBoundPort : IDisposable
{
    string Address { get; }

    /// <summary>Accepts connections until the result is disposed, which also frees the address.</summary>
    IAsyncDisposable Accept(TransportLimits limits, Action<IConnection> onAccepted, Action<string> onTrouble);
}
