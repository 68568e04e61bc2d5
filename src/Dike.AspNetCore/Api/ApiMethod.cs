using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Dike.AspNetCore.Binding;
using Dike.AspNetCore.Errors;
using Dike.AspNetCore.Json;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Api;

/// <summary>A command or query. Its arguments and its result are typed values on the side of HTTP, and pass through the client as bytes.</summary>
internal sealed class ApiMethod
{
    public static readonly Encode<byte[]> Encode = static (ref writer, bytes) =>
    {
        bytes.CopyTo(MemoryMarshal.CreateSpan(ref writer.GetSpanReference(bytes.Length), bytes.Length));
        writer.Advance(bytes.Length);
    };

    public static readonly Decode<byte[]> Decode = static (ref reader) =>
    {
        byte[] bytes = MemoryMarshal.CreateReadOnlySpan(ref reader.GetSpanReference((int)reader.Remaining), (int)reader.Remaining).ToArray();
        reader.Advance(bytes.Length);
        return bytes;
    };

    private readonly ApiMachine _machine;
    private readonly bool _canVary;

    public ApiMethod(ApiMachine machine, MethodContract method)
    {
        MachineSchema schema = machine.Contract.Schema;
        _machine = machine;
        Client = machine.Clients[method.Tag];
        Arguments = new LayoutReader(schema, schema).Arguments(schema.Sheet.Find(LineKind.Command, method.Name)!);
        _canVary = RepeatableArguments.CanVary(Arguments);

        // The binder has run the client's check, which needs typed arguments.
        Contract = method with { FindFault = null };
        string name = machine.IsOfWorkflow(method) ? method.Name[GeneratedCommands.WorkflowPrefix.Length..] : method.Name;
        Segment = JsonNamingPolicy.KebabCaseLower.ConvertName(name);
        AllParameters = machine.Describe(method.Name, () => ParametersOf(method));
        Parameters = Array.FindAll(AllParameters, one => one.Part.Refusal is null);
        Keys = new KeyArguments(machine, Arguments);
        Templates = [.. AllParameters.Select(one => one.Template).OfType<RequestTemplate>(), .. Keys.Templates];
        Binder = machine.Describe(method.Name, () => new ArgumentBinder(machine, Client, AllParameters, Keys));
        CheckParameters();
        if (Client.Returned.ParameterType.GenericTypeArguments is [Type result])
        {
            Result = machine.Checked(machine.Output, method.Name, () => machine.Output.Of(JsonPlace.Of(result, Client.Returned)));
        }
    }

    public MethodContract Contract { get; }

    /// <summary>From the wire name, so that a rename in C# keeps the URL.</summary>
    public string Segment { get; }

    public ClientMethod Client { get; }

    public Layout Arguments { get; }

    public ApiParameter[] AllParameters { get; }

    /// <summary>Those that the caller sends.</summary>
    public ApiParameter[] Parameters { get; }

    public KeyArguments Keys { get; }

    /// <summary>What the server fills other parameters from, or puts before keys.</summary>
    public RequestTemplate[] Templates { get; }

    public ArgumentBinder Binder { get; }

    /// <summary>Null if it has none.</summary>
    public JsonTypeInfo? Result { get; }

    /// <summary>The encoded arguments of a command.</summary>
    public byte[] Bind(HttpContext http, ReadOnlySpan<byte> json, int maxBytes)
    {
        byte[] encoded = Binder.FromBody(http, json);
        if (encoded.Length > maxBytes)
        {
            throw new ArgumentsTooLargeException(maxBytes);
        }

        if (_canVary && http.Request.Headers.ContainsKey("Idempotency-Key"))
        {
            RepeatableArguments.Require(Arguments, encoded, Binder.FromBody(http, json), _machine.Input.NameOf);
        }

        return encoded;
    }

    /// <summary>The result as a part of an answer.</summary>
    public JsonNode? Render(byte[] result) => Convert(result, ResultJson.ToNode);

    /// <summary>The result as a whole answer.</summary>
    public byte[] Serialize(byte[] result) => Convert(result, ResultJson.ToBytes);

    private T Convert<T>(byte[] result, Func<object?, JsonTypeInfo, T> write)
    {
        try
        {
            return write(Client.Decode(result), Result!);
        }
        catch (Exception error) when (error is not DikeException)
        {
            throw new AppCodeException(null, Contract.IsQuery ? Outcome.NotApplied : Outcome.Applied, error);
        }
    }

    private ApiParameter[] ParametersOf(MethodContract method)
    {
        // With a mode, a buyer could skip the compensation. A retry from the start would pay its steps out again.
        string? refusal = (_machine.IsOfWorkflow(method) ? method.Name : null) switch
        {
            GeneratedCommands.Cancel => "A cancel takes no arguments. It always lets the workflow compensate.",
            GeneratedCommands.Retry => "A retry takes no arguments. It always resumes at the step that has failed.",
            _ => null,
        };
        var declarations = new HandlerDeclarations(_machine, method, Client.Parameters);
        WebMember[] stored = _machine.Json.MembersOf(Arguments);
        return Array.ConvertAll(Client.Parameters, Describe);

        ApiParameter Describe(ParameterInfo parameter) =>
            new(_machine, parameter, stored[parameter.Position], declarations.AttributesOf(parameter), method.IsQuery, refusal);
    }

    private void CheckParameters()
    {
        _machine.RequireDistinct(AllParameters.Select(one => one.Part.Name), $"parameters of {Contract.Name} in JSON. Rename one");
        foreach (ApiParameter parameter in AllParameters)
        {
            _machine.Require(
                parameter.Template is null || parameter.Plain is not null,
                $"ArgumentFrom cannot fill {Contract.Name}({parameter.Declared.Name}). It fills strings, numbers and other plain values");
            _machine.Checked(_machine.Input, Contract.Name, () => parameter.Info(_machine.Input));
        }
    }
}
