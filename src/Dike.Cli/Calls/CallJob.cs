using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;
using MemoryPack;

namespace Dike.Cli.Calls;

/// <summary>Makes one call without the machine's assembly, through the channel that generated clients use.</summary>
internal sealed class CallJob(Terminal terminal, IDikeClient client, DikeCallOptions options, bool json)
{
    private static readonly JsonSerializerOptions Layout = new(ReportJson.Readable.Options) { MaxDepth = WireType.MaxDepth };

    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(string key, string? name, CallWords values, WaivedChecks waived, CancellationToken cancellationToken)
    {
        PublishedMachine machine = await PublishedMachine.FindAsync(client, options, cancellationToken);
        string[] signatures = [.. machine.Methods.Select(machine.SignatureOf)];
        if (name is null)
        {
            Print(json ? new JsonArray([.. signatures.Select(one => JsonValue.Create(one))]) : JsonValue.Create(string.Join('\n', signatures)));
            return ExitCode.Done;
        }

        ContractLine line = machine.Find(name);
        byte[] arguments = new CallArguments(machine.Schema, terminal.Error) { Waived = waived }.Encode(line, values);
        MethodContract method = PublishedMachine.ContractOf(line) with { IsProcedure = machine.Schema.IsProcedure(line.Name) };
        try
        {
            PrintResult(machine.Sheet, line, await machine.Open(key).CallAsync(method, arguments, WriteRaw, ReadRaw, cancellationToken));
            return ExitCode.Done;
        }
        catch (DikeCanceledException) when (!method.IsQuery)
        {
            await terminal.Error.WriteLineAsync("Interrupted. The command may have been applied.");
            return ExitCode.Failed;
        }
    }

    public static void WriteRaw(ref MemoryPackWriter<ArrayBufferWriter<byte>> writer, byte[] bytes) =>
        Inspection.PublishedCalls.WriteRaw(ref writer, bytes);

    public static byte[] ReadRaw(ref MemoryPackReader reader)
    {
        reader.GetRemainingSource(out ReadOnlySpan<byte> bytes, out _);
        return bytes.ToArray();
    }

    private void PrintResult(ContractSheet sheet, ContractLine method, byte[] result)
    {
        if (method.Result == "void" && !json)
        {
            return;
        }

        try
        {
            Print(method.Result == "void" ? null : JsonRenderer.RenderExactly(LayoutReader.For(sheet).Result(method), result));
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
