using System.Globalization;

namespace Dike.Tests;

/// <summary>Addresses for a test that lets go of a port and then binds it again, or expects that nobody listens there.</summary>
internal static class Loopback
{
    private static int _taken;

    /// <summary>
    /// Any free port of a loopback address that no other test of this run has, so that the system cannot give that port to another one meanwhile.
    /// Only Linux is known to answer at all of 127.0.0.0/8.
    /// </summary>
    public static string OfItsOwn()
    {
        int number = Interlocked.Increment(ref _taken);
        return OperatingSystem.IsLinux()
            ? string.Create(CultureInfo.InvariantCulture, $"127.{1 + (Environment.ProcessId % 254)}.{number / 254 % 256}.{1 + (number % 254)}:0")
            : "127.0.0.1:0";
    }
}
