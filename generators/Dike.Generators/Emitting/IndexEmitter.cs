using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;
using static Dike.Generators.Parsing.TypeNames;

namespace Dike.Generators.Emitting;

/// <summary>Emits the look-ups of a machine that has indexes: a method for each number of leading members, and what those return.</summary>
internal sealed class IndexEmitter(CodeWriter writer, MachineModel machine)
{
    private const string Channel = "global::Dike.DikeIndexChannel";
    private const string Keys = "global::Dike.IDikeIndexKeys";

    private static readonly (string Name, string Meaning, string Flags)[] Bounds =
    [
        ("From", "at least", "isUpper: false, isIncluded: true"),
        ("After", "greater than", "isUpper: false, isIncluded: false"),
        ("UpTo", "at most", "isUpper: true, isIncluded: true"),
        ("Before", "less than", "isUpper: true, isIncluded: false"),
    ];

    private readonly string _matches = $"{machine.Interface}Partitions.{IndexShape.Matches}";
    private readonly string _range = $"{machine.Interface}Partitions.{IndexShape.Range}";

    private IEnumerable<(IndexModel Index, IndexMemberModel[] Equal, IndexMemberModel? Next)> Methods =>
        from index in machine.Indexes
        from count in Enumerable.Range(0, index.Members.Count + 1)
        select (index, index.Members.Take(count).ToArray(), index.Members.ElementAtOrDefault(count));

    /// <summary>Inside the interface for all partitions.</summary>
    public void EmitDeclarations()
    {
        foreach ((IndexModel index, IndexMemberModel[] equal, IndexMemberModel? next) in Methods)
        {
            string order = string.Concat(index.Members.Skip(equal.Length).Select(member => $"<c>{member.Name}</c>, then "));
            string which = equal.Length == 0 ? "All keys" : "The keys that hold these values";
            writer.Line($"/// <summary>{which}, ordered by {order}key. Cheap; sends nothing.</summary>");
            writer.Line($"{(index.IsPublic ? "" : "internal ")}{Signature("", index, equal, next)};").Line();
        }

        writer.Line("/// <summary>The queries, on every key that a look-up matches, in the order of its index.</summary>");
        writer.Open($"public interface {IndexShape.Matches} : {Keys}");
        writer.Line("/// <summary>The same keys, from the last to the first.</summary>").Line($"{_matches} Descending();").Line();
        ClientEmitter.EmitDeclarations(writer, machine, ClientKind.Matches);
        writer.Close().Line();
        writer.Line("/// <summary>A look-up that can be narrowed by the next member of its index. Null is within no bound.</summary>");
        writer.Open($"public interface {IndexShape.Range}<TBound> : {_matches}");
        foreach ((string name, string meaning, _) in Bounds)
        {
            writer.Line($"/// <summary>Only the keys whose next member is {meaning} <paramref name=\"value\"/>.</summary>");
            writer.Line($"{_range}<TBound> {name}(TBound value);").Line();
        }

        writer.Close().Line();
    }

    /// <summary>Inside the client's class.</summary>
    public void EmitProxy(Dictionary<string, CodecModel> codecs)
    {
        writer.Line();
        foreach ((IndexModel index, IndexMemberModel[] equal, IndexMemberModel? next) in Methods)
        {
            string values = string.Join(", ", equal.Select(member => Identifier(member.Name)));
            writer.Line($"{Signature(machine.Interface + "Partitions.", index, equal, next)} =>");
            writer.Line($"    new Lookup<{next?.Type ?? "object"}>({Channel}.Of(this._channel, {Text(index.Name)}, new object?[] {{ {values} }}));");
        }

        writer.Line().Open($"private sealed class Lookup<TBound> : {_range}<TBound>");
        writer.Line($"private readonly {Channel} _channel;").Line($"internal Lookup({Channel} channel) => this._channel = channel;").Line();
        foreach ((string name, _, string flags) in Bounds)
        {
            writer.Line($"public {_range}<TBound> {name}(TBound value) => new Lookup<TBound>(this._channel.Bound(value!, {flags}));");
        }

        writer.Line($"public {_matches} Descending() => new Lookup<TBound>(this._channel.Descending());");
        writer.Line($"global::System.Collections.Generic.IAsyncEnumerable<string> {Keys}.KeysAsync({TokenType} token) =>");
        writer.Line("    this._channel.KeysAsync(token);");
        writer.Line($"{TaskType}<long> {Keys}.CountAsync({TokenType} token) => this._channel.CountAsync(token);").Line();
        foreach ((ClientKind kind, HandlerModel query) in
            machine.Handlers.Where(handler => handler.IsValid).SelectMany(handler => ClientKind.Matches.MethodsOf(machine, handler)))
        {
            ClientEmitter.EmitCall(writer, machine, kind, query, ClientEmitter.ArgumentsOf(machine, query, codecs), codecs[query.ResultCodec]);
        }

        writer.Close().Line();
    }

    private string Signature(string owner, IndexModel index, IndexMemberModel[] equal, IndexMemberModel? next) =>
        $"{(next is null ? _matches : $"{_range}<{next.Type}>")} {owner}{Identifier(index.Name)}("
        + $"{string.Join(", ", equal.Select(member => $"{member.Type}{(member.MayBeNull ? "?" : "")} {Identifier(member.Name)}"))})";
}
