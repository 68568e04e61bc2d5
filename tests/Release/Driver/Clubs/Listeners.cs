using Dike.Node;

namespace Dike.Release;

/// <summary>The listeners of three nodes in this process.</summary>
internal static class Listeners
{
    private static int s_hosts;

    /// <summary>Gives each node's listener, which the caller starts before it takes the next.</summary>
    /// <param name="beforeLastNode">Gets the addresses of the other nodes. Meanwhile the last address refuses connections.</param>
    public static async IAsyncEnumerable<(int Node, DikeListener Listener, string[] Seeds)> BindAsync(Func<string[], Task>? beforeLastNode)
    {
        DikeListener[] listeners = [DikeListener.Bind("127.0.0.1:0"), DikeListener.Bind("127.0.0.1:0"), DikeListener.Bind($"{OwnHost()}:0")];
        string[] seeds = [.. listeners.Select(listener => listener.Address)];
        if (beforeLastNode is not null)
        {
            listeners[2].Dispose();
        }

        yield return (0, listeners[0], seeds);
        yield return (1, listeners[1], seeds);
        if (beforeLastNode is not null)
        {
            await beforeLastNode(seeds[..2]);
            listeners[2] = DikeListener.Bind(seeds[2]);
        }

        yield return (2, listeners[2], seeds);
    }

    /// <summary>On Linux, an address at which no other test takes the port while it is closed.</summary>
    private static string OwnHost()
    {
        if (!OperatingSystem.IsLinux())
        {
            return "127.0.0.1";
        }

        return FormattableString.Invariant($"127.254.{Environment.ProcessId % 256}.{1 + (Interlocked.Increment(ref s_hosts) % 254)}");
    }
}
