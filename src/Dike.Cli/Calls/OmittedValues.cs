using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Cli.Calls;

/// <summary>The bytes that a C# caller sends for what it omits. Null where it cannot omit it, or the node does not publish the value.</summary>
internal sealed class OmittedValues(MachineSchema schema)
{
    private readonly LayoutReader _layouts = new(schema, schema);

    public byte[]? OfParameter(ContractLine method, int index) => Of(_layouts.Arguments(method).Members[index]);

    public byte[]? OfMember(string type, ContractPart member) =>
        member.Absent is not null || schema.Notes(SchemaNote.Optional, type).Any(names => names.Split(',').Contains(member.Name))
            ? Of(_layouts.UserType(type).Members.First(one => one.Name == member.Name))
            : null;

    private byte[]? Of(LayoutMember member) =>
        (schema.Notes(SchemaNote.Default, member.Place).Select(InitialValue.Parse).FirstOrDefault() ?? member.FindInitial())?.Bytes;
}
