using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.AspNetCore.Errors;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;

namespace Dike.AspNetCore.Api;

/// <summary>A command or query whose arguments and result pass through the client as bytes.</summary>
internal sealed class ApiMethod
{
    public static readonly Encode<byte[]> Encode = static (ref writer, bytes) =>
    {
        bytes.CopyTo(MemoryMarshal.CreateSpan(ref writer.GetSpanReference(bytes.Length), bytes.Length));
        writer.Advance(bytes.Length);
    };

    public static readonly Decode<byte[]> Decode = static (ref reader) =>
        MemoryMarshal.CreateReadOnlySpan(ref reader.GetSpanReference((int)reader.Remaining), (int)reader.Remaining).ToArray();

    private readonly WebArgumentWriter _writer;
    private readonly bool _hidesErrors;

    public ApiMethod(ApiMachine machine, MethodContract method)
    {
        MachineSchema schema = machine.Contract.Schema;
        ContractLine line = schema.Sheet.Find(LineKind.Command, method.Name)!;
        _writer = new WebArgumentWriter(schema, machine.Json);

        // A strict client's check needs typed arguments, and the writer refuses the same nulls.
        Contract = method with { FindFault = null };
        string name = machine.IsOfWorkflow(method) ? method.Name[GeneratedCommands.WorkflowPrefix.Length..] : method.Name;
        Segment = JsonNamingPolicy.KebabCaseLower.ConvertName(name);
        Arguments = machine.Checked(new LayoutReader(schema, schema).Arguments(line), method.Name);
        IsCancel = machine.IsOfWorkflow(method) && Segment == "cancel";
        WebMember[] all = machine.Json.MembersOf(Arguments);
        Parameters = Array.FindAll(all, one => !machine.Arguments.ContainsKey(one.Name));
        Filled = [.. all.Except(Parameters).Select(one => (one, machine.Arguments[one.Name]))];
        foreach ((WebMember parameter, _) in Filled)
        {
            machine.Require(
                UrlArguments.PlainOf(parameter.Layout) is not null,
                $"ArgumentFrom cannot fill {parameter.Member.Place}. It fills strings, numbers and other plain values");
        }

        Rules = new ArgumentRules(machine.Json, Arguments);
        _hidesErrors = machine.Errors.HidesInternals;
        Result = line.Result == "void" ? null : machine.Checked(new LayoutReader(schema, schema).Result(line), method.Name);
    }

    public MethodContract Contract { get; }

    /// <summary>From the wire name, so that a rename in C# keeps the URL.</summary>
    public string Segment { get; }

    public Layout Arguments { get; }

    /// <summary>Those that the caller sends.</summary>
    public WebMember[] Parameters { get; }

    /// <summary>The parameters that the server fills in.</summary>
    public (WebMember Parameter, RequestTemplate Template)[] Filled { get; }

    public ArgumentRules Rules { get; }

    public Layout? Result { get; }

    /// <summary>A workflow's cancel takes no mode over HTTP. With one, a buyer could skip the compensation, or be refunded for a parcel.</summary>
    public bool IsCancel { get; }

    public byte[] Write(HttpContext http, IEnumerable<(string Name, JsonElement Value)> arguments, int maxBytes = int.MaxValue)
    {
        if (IsCancel && arguments.Select(one => one.Name).FirstOrDefault() is { } name)
        {
            throw new InvalidRequestException(ValuePath.Shorten(name), "A cancel takes no arguments. It always lets the workflow compensate.");
        }

        byte[] encoded = _writer.Encode(Arguments, Filled.Length == 0 ? arguments : WithFilled(http, arguments), "", maxBytes);
        if (http.GetEndpoint()?.Metadata.GetMetadata<IDisableValidationMetadata>() is null && Rules.Check(encoded) is [var first, ..] faults)
        {
            throw new InvalidRequestException(first.Place, $"Argument {first.Place}: {first.Message}") { Faults = faults };
        }

        return encoded;
    }

    public JsonNode? Render(byte[] value)
    {
        try
        {
            return Result is null ? null : JsonRenderer.RenderForWeb(Result, value, _hidesErrors, addsFailureCodes: true);
        }
        catch (Exception error) when (error is FormatException or IOException or ArgumentException or JsonException)
        {
            throw Fail.BadValue(Contract, CommandId.None, Contract.IsQuery ? Outcome.NotApplied : Outcome.Applied, error);
        }
    }

    private IEnumerable<(string Name, JsonElement Value)> WithFilled(HttpContext http, IEnumerable<(string Name, JsonElement Value)> given)
    {
        foreach ((WebMember parameter, RequestTemplate template) in Filled)
        {
            yield return (parameter.Name, ArgumentWriter.Quoted(template.Fill(http)));
        }

        WebMember[] filled = Array.ConvertAll(Filled, one => one.Parameter);
        foreach ((string name, JsonElement value) in given)
        {
            if (WebArgumentWriter.IndexOf(filled, name) >= 0)
            {
                throw new InvalidRequestException(name, $"The server sets {name}. Leave it out.");
            }

            yield return (name, value);
        }
    }
}
