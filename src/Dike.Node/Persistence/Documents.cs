using System.Buffers;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Persistence;

/// <summary>Reads and writes the small documents that a node keeps beside its journal.</summary>
internal static class Documents
{
    /// <summary>Reads a document on which no vote depends; one that is damaged counts as one that is not there.</summary>
    /// <exception cref="LogDamagedException">It is of another release.</exception>
    public static byte[]? ReadUnlessLost(DataDirectory directory, string name, Action<string> onLost)
    {
        try
        {
            return directory.ReadDocument(name);
        }
        catch (LogDamagedException damage) when (damage.IsLoss)
        {
            onLost(damage.Path);
            return null;
        }
    }

    /// <summary>Writes a document, durably.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public static void Write(DataDirectory directory, string name, Action<WireWriter> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(new WireWriter(output));
        directory.WriteDocument(name, output.WrittenSpan);
    }

    public static void RequireFormat(byte found, byte known, string what)
    {
        if (found != known)
        {
            throw new InvalidFrameException($"the {what} has format {found}, this build knows format {known}");
        }
    }
}
