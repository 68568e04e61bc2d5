using System.Globalization;
using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Parsing;

/// <summary>The contract of a model: names, ids and types of everything that travels or is kept. Documentation, accessibility and the order of the source are not part of it.</summary>
internal sealed class ContractLines
{
    private readonly MachineModel _machine;
    private readonly Dictionary<string, CodecModel> _codecs;

    private ContractLines(MachineModel machine)
    {
        _machine = machine;
        _codecs = machine.Codecs.ToDictionary(codec => codec.Name, StringComparer.Ordinal);
    }

    public static ContractSheet Of(MachineModel machine) => new(machine.WireName, new ContractLines(machine).WithSubclasses());

    /// <summary>The name of a type of the user's.</summary>
    public static string NameOf(CodecModel codec) => "{" + codec.ContractType + "}";

    /// <inheritdoc cref="NameOf(CodecModel)"/>
    public static string NameOf(ITypeSymbol type) => "{" + TypeNames.ForCodec(type).Replace("global::", "") + "}";

    /// <summary>The type of a codec as the contract spells it.</summary>
    public static string TypeOf(string codec, MachineModel machine) => new ContractLines(machine).Spell(codec);

    /// <summary>The contract's word for a kind of collection; null for other forms.</summary>
    public static string? CollectionOf(TypeForm form) => form switch
    {
        < TypeForm.RawArray or TypeForm.Grid or >= TypeForm.KeyValuePair => null,
        TypeForm.Stack or TypeForm.ImmutableStack => "stack",
        TypeForm.Memory => "memory",
        TypeForm.OrderedDictionary => "ordered",
        TypeForm.PriorityQueue => "heap",
        _ => CollectionForms.IsSet(form) ? "set" : CollectionForms.IsDictionary(form) ? "map" : "list",
    };

    private IEnumerable<ContractLine> WithSubclasses() => All().Concat(
        from codec in _machine.Codecs
        where codec.Subclasses.Count > 0
        let union = WireType.SubclassesOf(NameOf(codec))
        from line in codec.Subclasses
            .Select(part => ContractLine.OfMember(_machine.WireName, union, new ContractPart(part.Member, part.Id, Spell(part.Codec), null)))
            .Prepend(new ContractLine(_machine.WireName, LineKind.Type, union, "union"))
        select line);

    private IEnumerable<ContractLine> All()
    {
        string name = _machine.WireName;
        yield return new ContractLine(
            name, LineKind.Machine, "", _machine.Scope == 0 ? "key" : "partition", _machine.MinVersion.ToString(CultureInfo.InvariantCulture), _machine.Version.ToString(CultureInfo.InvariantCulture));
        foreach (HandlerModel handler in _machine.Handlers.Where(handler => handler.IsValid))
        {
            IEnumerable<ContractPart> parameters = handler.WireParameters.Select((parameter, index) => new ContractPart(
                parameter.Name.TrimStart('@'), index + 1, Spell(parameter.Codec) + (parameter.TakesNull ? "?" : ""), parameter.IsAppended ? WithoutType(parameter.Default!) : null));
            yield return ContractLine.OfMethod(name, handler.IsQuery, handler.WireName, handler.Tag, parameters, handler.ResultCodec.Length == 0 ? "void" : Spell(handler.ResultCodec));
        }

        foreach (StateMemberModel member in _machine.State)
        {
            yield return ContractLine.OfMember(name, "", new ContractPart(member.Name.TrimStart('@'), member.Id, Spell(member.Codec), member.IsAppended ? ContractPart.Initial : null));
        }

        if (_machine.Snapshot is { } snapshot)
        {
            yield return new ContractLine(name, LineKind.Snapshot, "", Spell(snapshot.Codec));
        }

        if (_machine.NeedsTrialImport)
        {
            yield return new ContractLine(name, LineKind.Trial, "", _machine.ExportMayVary ? ContractLine.Imported : ContractLine.Compared);
        }

        foreach (CodecModel codec in _machine.Codecs.Where(codec => FormOf(codec) is not null))
        {
            yield return new ContractLine(name, LineKind.Type, NameOf(codec), FormOf(codec)!);
            foreach (CodecPart part in codec.Form == TypeForm.Enum ? codec.Names : codec.Parts)
            {
                string type = codec.Form == TypeForm.Enum ? ContractDiff.EnumValue : Spell(part.Codec);
                yield return ContractLine.OfMember(name, NameOf(codec), new ContractPart(part.Member.TrimStart('@'), part.Id, type, !part.IsAppended ? null : ComputedValues.Are(part.Absent!) ? ContractPart.Initial : WithoutType(part.Absent!)));
            }
        }
    }

    /// <summary>The value of an enum is spelled with a cast, and the name of a type must not matter.</summary>
    private static string WithoutType(string value) => value[0] == '(' ? value.Substring(value.LastIndexOf('(')).Trim('(', ')') : value;

    private string? FormOf(CodecModel codec) => codec.Form switch
    {
        TypeForm.Object or TypeForm.Converted => codec.IsReference ? "class" : "struct",
        TypeForm.Enum => "enum " + Spell(codec.Parts[0].Codec),
        TypeForm.Union => "union",
        TypeForm.Packable => "packable",
        _ => null,
    };

    private string Spell(string name)
    {
        CodecModel codec = _codecs[name];
        return codec.Form switch
        {
            TypeForm.Scalar => codec.Scalar,
            TypeForm.Nullable => WithParts("nullable"),
            TypeForm.Tuple or TypeForm.KeyValuePair => WithParts("tuple"),
            TypeForm.Grid => $"tuple<{WithParts("list")}{string.Concat(Enumerable.Repeat(", Int32", codec.Rank))}>",
            _ when FormOf(codec) is not null => NameOf(codec),
            _ => WithParts(CollectionOf(codec.Form) ?? "list"),
        };

        string WithParts(string form) => $"{form}<{string.Join(", ", codec.Parts.Select(part => Spell(part.Codec)))}>";
    }
}
