using System.Buffers;
using System.Globalization;
using Dike.Client;
using Dike.Compatibility;
using MemoryPack;

namespace Dike.Inspection;

/// <summary>Calls a machine that is known only by the contract that a node publishes.</summary>
internal static class PublishedCalls
{
    public static MethodContract ContractOf(ContractLine line) => new(
        uint.Parse(line.Fields[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture),
        line.Name,
        line.Kind == LineKind.Query,
        Consistency.Linearizable,
        line.Fields[1]);

    /// <summary>The channel that a generated client would use.</summary>
    /// <exception cref="ArgumentException">The key is invalid.</exception>
    public static KeyChannel Open(IDikeClient client, ContractSheet sheet, string key, DikeCallOptions options)
    {
        // With the text, the client refuses to send the call to a node whose build would misread it.
        StateScope scope = sheet.Head!.Scope == "key" ? StateScope.Key : StateScope.Partition;
        var machine = new MachineContract(sheet.Machine, scope, (int)sheet.Head.Version, (int)sheet.Head.MinVersion, "", "published")
        {
            Text = sheet.ToString(),
        };
        return client.Get(new ClientContract<KeyChannel>(machine, channel => (KeyChannel)channel), key, options);
    }

    public static void WriteRaw(ref MemoryPackWriter<ArrayBufferWriter<byte>> writer, byte[] bytes)
    {
        foreach (byte next in bytes)
        {
            writer.WriteUnmanaged(next);
        }
    }
}
