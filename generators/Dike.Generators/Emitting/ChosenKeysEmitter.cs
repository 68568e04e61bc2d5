using Dike.Generators.Models;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>Emits <c>Keys(ids)</c> of the interface for all partitions, and the queries of what it returns.</summary>
internal sealed class ChosenKeysEmitter(CodeWriter writer, MachineModel machine)
{
    public const string Method = "Keys";
    public const string Interface = "IChosenKeys";

    private const string KeyList = "global::System.Collections.Generic.IEnumerable<string>";

    private readonly string _interface = $"{machine.Interface}Partitions.{Interface}";

    /// <summary>It yields to an index or an extension method of the same name.</summary>
    public static bool Applies(MachineModel machine) =>
        !machine.IsKeysTaken
        && !machine.Indexes.Any(index => index.Name is Method or Interface)
        && machine.Handlers.Any(handler => ClientKind.Chosen.MethodsOf(machine, handler).Any());

    /// <summary>Inside the interface for all partitions. The method has a body, so that fakes need not implement it.</summary>
    public void EmitDeclarations()
    {
        writer.Line("/// <summary>Chooses keys for a query, which then takes one call to each of their partitions. Cheap; sends nothing.</summary>");
        writer.Line("/// <param name=\"keys\">Any number of keys, also repeated ones. Each query enumerates them once.</param>");
        writer.Line($"{_interface} {Method}({KeyList} keys) =>");
        string advice = Text($" does not implement {Method}. Add that method to it.");
        writer.Line($"    throw new global::System.NotSupportedException(this.GetType() + {advice});").Line();
        writer.Line("/// <summary>The queries, on chosen keys. Each gives one result for each key, in their order.</summary>");
        writer.Open($"public interface {Interface}");
        ClientEmitter.EmitDeclarations(writer, machine, ClientKind.Chosen);
        writer.Close().Line();
    }

    /// <summary>Inside the client's class.</summary>
    public void EmitProxy(Dictionary<string, CodecModel> codecs)
    {
        writer.Line().Line($"{_interface} {machine.Interface}Partitions.{Method}({KeyList} keys) => new ChosenKeys(this._channel, keys);").Line();
        writer.Open($"private sealed class ChosenKeys : {_interface}");
        writer.Line("private readonly global::Dike.ICallChannel _channel;").Line($"private readonly {KeyList} _keys;");
        writer.Line($"internal ChosenKeys(global::Dike.ICallChannel channel, {KeyList} keys)");
        writer.Line("    => (this._channel, this._keys) = (channel, keys);").Line();
        foreach ((ClientKind kind, HandlerModel query) in
            machine.Handlers.Where(handler => handler.IsValid).SelectMany(handler => ClientKind.Chosen.MethodsOf(machine, handler)))
        {
            ClientEmitter.EmitCall(writer, machine, kind, query, ClientEmitter.ArgumentsOf(machine, query, codecs), codecs[query.ResultCodec]);
        }

        writer.Close().Line();
    }
}
