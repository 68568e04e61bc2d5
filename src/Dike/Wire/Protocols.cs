namespace Dike.Wire;

/// <summary>The versions of the wire protocol. Each connection uses the newest one that both ends speak.</summary>
internal static class Protocols
{
    /// <summary>That of release 0.5. <see cref="ProtocolRefusal"/> has the reasons that earlier releases get.</summary>
    public const ushort Oldest = 6;

    public const ushort Newest = 6;

    /// <summary>The version for the connection that sent <paramref name="hello"/>, or null if the ranges do not overlap.</summary>
    public static ushort? Choose(Hello hello)
    {
        ushort newest = Math.Min(hello.Extensions.Protocol, Newest);
        return newest >= Math.Max(hello.Protocol, Oldest) ? newest : null;
    }
}
