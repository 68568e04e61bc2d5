using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.AspNetCore.Errors;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;

namespace Dike.AspNetCore.Api;

/// <summary>A command or query whose arguments and result pass through the client as bytes.</summary>
internal sealed class ApiMethod
{
    public const string Workflow = "Workflow";

    public static readonly Encode<byte[]> Encode = static (ref writer, bytes) =>
    {
        bytes.CopyTo(MemoryMarshal.CreateSpan(ref writer.GetSpanReference(bytes.Length), bytes.Length));
        writer.Advance(bytes.Length);
    };

    public static readonly Decode<byte[]> Decode = static (ref reader) =>
        MemoryMarshal.CreateReadOnlySpan(ref reader.GetSpanReference((int)reader.Remaining), (int)reader.Remaining).ToArray();

    private readonly WebArgumentWriter _writer;

    public ApiMethod(ApiMachine machine, MethodContract method)
    {
        MachineSchema schema = machine.Contract.Schema;
        ContractLine line = schema.Sheet.Find(LineKind.Command, method.Name)!;
        _writer = new WebArgumentWriter(schema, machine.Json);

        // A strict client's check needs typed arguments, and the writer refuses the same nulls.
        Contract = method with { FindFault = null };
        Segment = JsonNamingPolicy.KebabCaseLower.ConvertName(machine.IsOfWorkflow(method) ? method.Name[Workflow.Length..] : method.Name);
        Arguments = machine.Checked(new LayoutReader(schema, schema).Arguments(line), method.Name);
        IsCancel = machine.IsOfWorkflow(method) && Segment == "cancel";
        Parameters = machine.Json.MembersOf(Arguments);
        Result = line.Result == "void" ? null : machine.Checked(new LayoutReader(schema, schema).Result(line), method.Name);
    }

    public MethodContract Contract { get; }

    /// <summary>From the wire name, so that a rename in C# keeps the URL.</summary>
    public string Segment { get; }

    public Layout Arguments { get; }

    public WebMember[] Parameters { get; }

    public Layout? Result { get; }

    /// <summary>A workflow's cancel takes no mode over HTTP. With one, a buyer could skip the compensation, or be refunded for a parcel.</summary>
    public bool IsCancel { get; }

    public byte[] Write(IEnumerable<(string Name, JsonElement Value)> arguments)
    {
        if (IsCancel && arguments.Select(one => one.Name).FirstOrDefault() is { } name)
        {
            throw new InvalidRequestException(name, "A cancel takes no arguments. It always lets the workflow compensate.");
        }

        return _writer.Encode(Arguments, arguments, "");
    }

    public JsonNode? Render(byte[] value)
    {
        try
        {
            return Result is null ? null : JsonRenderer.RenderForWeb(Result, value);
        }
        catch (Exception error) when (error is FormatException or IOException or ArgumentException or JsonException)
        {
            throw Fail.BadValue(Contract, CommandId.None, Contract.IsQuery ? Outcome.NotApplied : Outcome.Applied, error);
        }
    }
}
