using Dike.Generators.Models;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>Emits what callers use: the interfaces, their accessors on <c>IDikeClient</c>, and the file-local client behind them.</summary>
internal static class ClientEmitter
{
    private const string KeyDocumentation = "/// <param name=\"key\">1 to 512 bytes of UTF-8, no lone surrogates.</param>";

    public static void EmitInterfaces(CodeWriter writer, MachineModel machine)
    {
        foreach (ClientKind kind in ClientKind.Of(machine))
        {
            EmitSummary(writer, machine, kind, "");
            EmitObsolete(writer.Line(GeneratedCode), machine.Obsolete).Open($"{machine.Accessibility} interface I{machine.ClientName}{kind.Suffix}{(kind.ListsKeys ? " : global::Dike.IKeyListing" : "")}");
            if (kind.Suffix.Length == 0)
            {
                ContractEmitter.EmitConstants(writer, machine);
            }

            foreach (HandlerModel handler in machine.Handlers.Where(kind.Has))
            {
                EmitDeclaration(writer, kind, handler);
            }

            writer.Close().Line();
        }
    }

    public static void EmitAccessors(CodeWriter writer, MachineModel machine)
    {
        writer.Line($"/// <summary>Adds <c>dike.{machine.ClientName}(key)</c> and its siblings to <see cref=\"global::Dike.IDikeClient\"/> and to transactions.</summary>");
        writer.Line(GeneratedCode).Open($"{machine.Accessibility} static class {machine.ClientName}ClientExtensions");
        foreach (ClientKind kind in ClientKind.Of(machine))
        {
            EmitSummary(writer, machine, kind, " Cheap; sends nothing.");
            writer.Line("/// <param name=\"dike\">The client of the cluster.</param>");
            if (kind.HasKey)
            {
                writer.Line(KeyDocumentation);
            }

            writer.Line("/// <param name=\"options\">What to choose for calls through the result.</param>");
            EmitObsolete(writer.Line("/// <returns>The typed client.</returns>"), machine.Obsolete);
            writer.Line($"public static {machine.Interface}{kind.Suffix} {Escape(machine.ClientName + kind.Suffix)}(");
            writer.Line($"    this global::Dike.IDikeClient dike, {(kind.HasKey ? "string key, " : "")}global::Dike.DikeCallOptions? options = null) =>");
            writer.Line($"    dike.Get<{machine.Interface}{kind.Suffix}>({machine.ContractClass}.{kind.Suffix}Client, {(kind.HasKey ? "key" : Text("*"))}, options);").Line();
        }

        writer.Line($"/// <summary>The commands, on one key, as part of a transaction, of the state machine <c>{machine.WireName}</c>.</summary>");
        writer.Line("/// <param name=\"transaction\">The transaction.</param>").Line(KeyDocumentation);
        writer.Line("/// <param name=\"ring\">The ring, where the machine has several.</param>");
        EmitObsolete(writer.Line("/// <returns>What adds commands to the transaction.</returns>"), machine.Obsolete);
        writer.Line($"public static {machine.Interface}OneWay {Escape(machine.ClientName)}(this global::Dike.IDikeTransaction transaction, string key, string? ring = null) =>");
        writer.Line($"    transaction.Get<{machine.Interface}OneWay>({machine.ContractClass}.OneWayClient, key, ring);");
        writer.Close().Line();
    }

    public static void EmitProxy(CodeWriter writer, MachineModel machine)
    {
        Dictionary<string, CodecModel> codecs = machine.Codecs.ToDictionary(codec => codec.Name, StringComparer.Ordinal);
        ClientKind[] kinds = ClientKind.Of(machine);
        writer.Line(MarksOf(machine)).Open($"file sealed class {machine.Client.LocalName}Proxy : {string.Join(", ", kinds.Select(kind => machine.Interface + kind.Suffix))}");
        writer.Line("private readonly global::Dike.ICallChannel _channel;");
        writer.Line($"internal {machine.Client.LocalName}Proxy(global::Dike.ICallChannel channel) => this._channel = channel;").Line();
        if (machine.Handlers.Any(handler => handler.IsValid && handler.WireParameters.Count == 0))
        {
            writer.Line("internal static readonly global::Dike.Encode<global::System.ValueTuple> EncodeNothing =");
            writer.Line($"    static (ref {Writer} writer, global::System.ValueTuple arguments) => {{ }};").Line();
        }

        foreach (HandlerModel handler in machine.Handlers.Where(handler => handler.IsValid))
        {
            foreach (ClientKind kind in kinds.Where(kind => kind.Has(handler)))
            {
                EmitCall(writer, machine, kind, handler, codecs);
            }

            if (HasOwnEncoder(handler.WireParameters))
            {
                EmitArgumentsEncoder(writer, machine, handler, codecs);
            }
        }

        if (kinds.Any(kind => kind.ListsKeys))
        {
            writer.Line($"global::System.Collections.Generic.IAsyncEnumerable<string> global::Dike.IKeyListing.KeysAsync(string prefix, {TokenType} cancellationToken) =>");
            writer.Line("    this._channel.Ring.KeysAsync(prefix, cancellationToken);").Line();
            writer.Line($"{TaskType}<long> global::Dike.IKeyListing.CountAsync({TokenType} cancellationToken) =>").Line("    this._channel.Ring.CountAsync(cancellationToken);");
        }

        writer.Close().Line();
    }

    /// <summary>How the arguments of a handler travel: their type, their value, and what writes them.</summary>
    public static (string Type, string Value, string Encode) ArgumentsOf(MachineModel machine, HandlerModel handler, Dictionary<string, CodecModel> codecs)
    {
        IReadOnlyList<ParameterModel> parameters = handler.WireParameters;
        string own = $"{machine.ProxyClass}.EncodeArguments_{Suffix(handler.Tag)}";
        return parameters.Count switch
        {
            0 => ("global::System.ValueTuple", "default(global::System.ValueTuple)", $"{machine.ProxyClass}.EncodeNothing"),
            1 => (codecs[parameters[0].Codec].Type, parameters[0].Name, HasOwnEncoder(parameters) ? own : $"{machine.CodecClass}.Encode{parameters[0].Codec}"),
            _ => (TupleOf(parameters, codecs), $"({string.Join(", ", parameters.Select(parameter => parameter.Name))})", own),
        };
    }

    /// <summary>A name for a parameter besides those of the handler.</summary>
    public static string FreeName(HandlerModel handler, string name)
    {
        while (handler.Parameters.Any(parameter => parameter.Name == name))
        {
            name += "_";
        }

        return name;
    }

    public static CodeWriter EmitObsolete(CodeWriter writer, string attribute) => attribute.Length == 0 ? writer : writer.Line(attribute);

    private static void EmitSummary(CodeWriter writer, MachineModel machine, ClientKind kind, string more)
    {
        if (machine.Summary.Count == 0)
        {
            writer.Line($"/// <summary>{kind.Summary} of the state machine <c>{machine.WireName}</c>.{more}</summary>");
            return;
        }

        writer.Line("/// <summary>").Line(string.Join("\n", machine.Summary.Select(line => "/// " + line)));
        writer.Line($"/// <para>{kind.Summary} of the state machine <c>{machine.WireName}</c>.{more}</para>").Line("/// </summary>");
    }

    private static bool HasOwnEncoder(IReadOnlyList<ParameterModel> parameters) => parameters.Count > 1 || parameters.Any(parameter => parameter.IsAppended);

    private static void EmitDeclaration(CodeWriter writer, ClientKind kind, HandlerModel handler)
    {
        foreach (string line in kind.Returns is null ? ScheduleEmitter.WithoutReturns(handler.Documentation) : handler.Documentation)
        {
            writer.Line($"/// {line}");
        }

        if (kind.Returns is not null)
        {
            writer.Line($"/// <param name=\"{TokenOf(handler)}\">Stops the waiting, not the command.</param>");
        }

        // A stub has its body here, so that the client need not repeat a signature which may be generic.
        EmitObsolete(writer, handler.Obsolete);
        EmitSignature(writer, kind, handler, owner: "", handler.IsValid ? ";" : $"{handler.Generics.Constraints} => {PartEmitter.StubBody(handler.Name)}").Line();
    }

    /// <summary>With an owner it is that of an explicit implementation, which has no defaults.</summary>
    private static CodeWriter EmitSignature(CodeWriter writer, ClientKind kind, HandlerModel handler, string owner, string end)
    {
        IEnumerable<string> parameters = handler.WireParameters.Select(parameter => Declare(parameter.Type, parameter.Name, parameter.Default));
        return kind.Returns is null
            ? writer.Line($"void {owner}{handler.Name}{handler.Generics.Parameters}({string.Join(", ", parameters)}){end}")
            : writer.Line($"{kind.Returns(handler.ResultType)} {owner}{handler.ClientMethod}{handler.Generics.Parameters}({string.Join(", ", parameters.Append(Declare(TokenType, TokenOf(handler), "default")))}){end}");

        string Declare(string type, string name, string? value) => value is null || owner.Length > 0 ? $"{type} {name}" : $"{type} {name} = {value}";
    }

    private static void EmitCall(CodeWriter writer, MachineModel machine, ClientKind kind, HandlerModel handler, Dictionary<string, CodecModel> codecs)
    {
        EmitSignature(writer, kind, handler, $"{machine.Interface}{kind.Suffix}.", " =>");
        (string type, string arguments, string encode) = ArgumentsOf(machine, handler, codecs);
        bool hasValue = kind.Returns is not null && handler.ResultCodec.Length > 0;
        string rest = (hasValue ? $", {machine.CodecClass}.Decode{handler.ResultCodec}" : "") + (kind.Returns is null ? "" : ", " + TokenOf(handler));
        writer.Line($"    this._channel.{kind.Member}<{(hasValue ? $"{type}, {codecs[handler.ResultCodec].Type}" : type)}>(");
        writer.Line($"        {machine.ContractClass}.Method_{Suffix(handler.Tag)}, {arguments}, {encode}{rest});").Line();
    }

    private static void EmitArgumentsEncoder(CodeWriter writer, MachineModel machine, HandlerModel handler, Dictionary<string, CodecModel> codecs)
    {
        IReadOnlyList<ParameterModel> parameters = handler.WireParameters;
        string type = ArgumentsOf(machine, handler, codecs).Type;
        writer.Line($"internal static readonly global::Dike.Encode<{type}> EncodeArguments_{Suffix(handler.Tag)} =");
        writer.Open($"    static (ref {Writer} writer, {type} arguments) =>");
        AppendedParts.EmitWrite(writer, [.. parameters.Select((parameter, index) => new WrittenPart(
            codecs[parameter.Codec],
            parameters.Count == 1 ? "arguments" : $"arguments.Item{Number(index + 1)}",
            parameter.IsAppended ? parameter.Default : null,
            value => $"{machine.CodecClass}.Write{parameter.Codec}(ref writer, {value}{(codecs[parameter.Codec].IsRecursive ? ", 0" : "")});"))]);
        writer.Close(";").Line();
    }

    private static string TupleOf(IEnumerable<ParameterModel> parameters, Dictionary<string, CodecModel> codecs) =>
        $"({string.Join(", ", parameters.Select(parameter => codecs[parameter.Codec].Type))})";

    private static string TokenOf(HandlerModel handler) => FreeName(handler, "cancellationToken");

    private static string Escape(string name) => Parsing.TypeNames.Identifier(name);
}
