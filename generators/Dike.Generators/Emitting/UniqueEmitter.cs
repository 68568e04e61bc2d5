using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;
using static Dike.Generators.Parsing.TypeNames;

namespace Dike.Generators.Emitting;

/// <summary>Emits what a machine's unique rules need: their look-ups, and the method by which a node reads their members.</summary>
internal sealed class UniqueEmitter(CodeWriter writer, MachineModel machine)
{
    private const string Channel = "global::Dike.DikeUniqueChannel";
    private const string Lists = "global::System.Collections.Generic.IAsyncEnumerable<global::System.Collections.Generic.IReadOnlyList<string>>";

    /// <summary>Inside the interface for all partitions.</summary>
    public void EmitDeclarations()
    {
        foreach (UniqueModel rule in machine.UniqueRules)
        {
            writer.Line($"/// <summary>The key that holds this value of <c>{rule.Name}</c>, or null.</summary>");
            writer.Line($"{(rule.IsPublic ? "" : "internal ")}{Owner("", rule)} = default);").Line();
            writer.Line($"/// <summary>The keys that share a value of <c>{rule.Name}</c> from before the rule, value by value.</summary>");
            writer.Line($"{Duplicates("", rule)} = default);").Line();
        }
    }

    /// <summary>Inside the client's class.</summary>
    public void EmitProxy()
    {
        string owner = machine.Interface + "Partitions.";
        foreach (UniqueModel rule in machine.UniqueRules)
        {
            string values = string.Join(", ", rule.Members.Select(member => Identifier(member.Parameter)));
            writer.Line().Line($"{Owner(owner, rule)}) =>");
            writer.Line($"    {Channel}.OwnerAsync(this._channel, {Text(rule.Name)}, new object?[] {{ {values} }}, cancellationToken);");
            writer.Line().Line($"{Duplicates(owner, rule)}) =>");
            writer.Line($"    {Channel}.DuplicatesAsync(this._channel, {Text(rule.Name)}, cancellationToken);");
        }
    }

    /// <summary>Inside the machine's class.</summary>
    public void EmitReader(string self)
    {
        if (machine.UniqueRules.Count == 0)
        {
            return;
        }

        IEnumerable<string> values = machine.UniqueRules.SelectMany(rule => rule.Members)
            .Select(member => StateEmitter.Reference(machine.State[member.Root], "machine") + member.Suffix);
        writer.Line(MarksOf(machine)).Line(HiddenFromEditor);
        writer.Line($"static object?[] {self}.ReadUniqueMembers({machine.Type} machine) => new object?[] {{ {string.Join(", ", values)} }};").Line();
    }

    private static string Owner(string owner, UniqueModel rule) =>
        $"{TaskType}<string?> {owner}OwnerOf{UniqueShape.TitleOf(rule.Name)}Async("
        + string.Concat(rule.Members.Select(member => $"{member.Type}? {Identifier(member.Parameter)}, ")) + $"{TokenType} cancellationToken";

    private static string Duplicates(string owner, UniqueModel rule) =>
        $"{Lists} {owner}DuplicatesOf{UniqueShape.TitleOf(rule.Name)}Async({TokenType} cancellationToken";
}
