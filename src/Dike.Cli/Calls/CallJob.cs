using System.Buffers;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.Cli.Simulation;
using Dike.Client;
using Dike.Compatibility;
using MemoryPack;

namespace Dike.Cli.Calls;

/// <summary>Makes one call without the machine's assembly, through the channel that generated clients use.</summary>
internal sealed class CallJob(Terminal terminal, IDikeClient client, DikeCallOptions options, bool json)
{
    private static readonly JsonSerializerOptions Layout = new(ReportJson.Readable.Options) { MaxDepth = WireType.MaxDepth };

    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(string key, string? name, string[] values, CancellationToken cancellationToken)
    {
        ContractSheet sheet = await FindContractAsync(cancellationToken);
        string[] signatures = [.. sheet.Methods.Select(one => $"{one.Title}{one.Fields[1]} -> {one.Result}")];
        if (name is null)
        {
            Print(json ? new JsonArray([.. signatures.Select(one => JsonValue.Create(one))]) : JsonValue.Create(string.Join('\n', signatures)));
            return ExitCode.Done;
        }

        ContractLine line = Names.Find(sheet.Methods, one => one.Name, name)
            ?? throw new UsageException($"{sheet.Machine} has no method '{name}'. Choose one of these:\n{string.Join('\n', signatures)}");
        byte[] arguments = new ArgumentWriter(sheet, terminal.Error).Encode(line, values);
        uint tag = uint.Parse(line.Fields[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        var method = new MethodContract(tag, line.Name, line.Kind == LineKind.Query, Consistency.Linearizable, line.Fields[1]);
        try
        {
            PrintResult(sheet, line, await Open(sheet, method, key).CallAsync(method, arguments, WriteRaw, ReadRaw, cancellationToken));
            return ExitCode.Done;
        }
        catch (DikeCanceledException) when (!method.IsQuery)
        {
            await terminal.Error.WriteLineAsync("Interrupted. The command may have been applied.");
            return ExitCode.Failed;
        }
    }

    private static void WriteRaw(ref MemoryPackWriter<ArrayBufferWriter<byte>> writer, byte[] bytes)
    {
        foreach (byte next in bytes)
        {
            writer.WriteUnmanaged(next);
        }
    }

    private static byte[] ReadRaw(ref MemoryPackReader reader)
    {
        reader.GetRemainingSource(out ReadOnlySpan<byte> bytes, out _);
        return bytes.ToArray();
    }

    private async Task<ContractSheet> FindContractAsync(CancellationToken cancellationToken)
    {
        // A declared ring may not exist yet. It has its machine's name, and the call waits for it.
        RoutingTable table = await client.Admin.GetRoutingTableAsync(cancellationToken);
        string? machine = table.Rings.FirstOrDefault(ring => ring.Name == options.Ring)?.Machine;
        string rings = string.Join(", ", table.Rings.Select(ring => ring.Name).DefaultIfEmpty("none"));
        return ToolChannel.Of(client.Admin).Contract(machine ?? options.Ring!) ?? throw new UsageException(machine is null
            ? $"There is no ring '{options.Ring}'. The cluster has: {rings}."
            : $"The node publishes no contract for '{machine}'. Give --node a node that has this machine.");
    }

    private ICallChannel Open(ContractSheet sheet, MethodContract method, string key)
    {
        // With the text, the client refuses to send the call to a node whose build would misread it.
        StateScope scope = sheet.Head!.Scope == "key" ? StateScope.Key : StateScope.Partition;
        var machine = new MachineContract(sheet.Machine, scope, (int)sheet.Head.Version, (int)sheet.Head.MinVersion, "", "published", method)
        {
            Text = sheet.ToString(),
        };
        try
        {
            return client.Get(new ClientContract<ICallChannel>(machine, channel => channel), key, options);
        }
        catch (ArgumentException error)
        {
            throw new UsageException(error.Message, error);
        }
    }

    private void PrintResult(ContractSheet sheet, ContractLine method, byte[] result)
    {
        if (method.Result == "void" && !json)
        {
            return;
        }

        try
        {
            using var input = new BinaryReader(new MemoryStream(result));
            Print(method.Result == "void" ? null : new ResultReader(sheet, input).Read(method.Result));
        }
        catch (Exception error) when (error is FormatException or EndOfStreamException)
        {
            terminal.Error.WriteLine($"The call succeeded, but its result is shown as Base64: {error.Message}");
            Print(Convert.ToBase64String(result));
        }
    }

    private void Print(JsonNode? value) => terminal.Output.WriteLine(
        !json && value?.GetValueKind() == JsonValueKind.String ? value.GetValue<string>() : value?.ToJsonString(Layout) ?? "null");
}
