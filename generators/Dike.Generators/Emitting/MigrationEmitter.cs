using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>Emits the notes and steps of a machine's schema. Each step is a lambda, so a type that a client lacks fails only its own.</summary>
internal sealed class MigrationEmitter(MachineModel machine)
{
    public const string Method = "MigrationSteps";

    private const string IsMethod = " { IsMethod = true }";

    private readonly Dictionary<string, CodecModel> _codecs = machine.Codecs.ToDictionary(codec => codec.Name, StringComparer.Ordinal);

    /// <summary>The steps for the shared class of codecs.</summary>
    public IEnumerable<string> SharedSteps => StepsOfCodecs(isPrivate: false).Concat(
        from handler in machine.Handlers
        where handler.IsValid
        from parameter in handler.WireParameters
        where parameter.Default is not null
        select Initial($"{handler.WireName}({parameter.Name.TrimStart('@')})", parameter.Codec, parameter.Default!));

    /// <summary>The steps for the class inside the machine. A node takes the other initial values of the state from an export.</summary>
    public IEnumerable<string> PrivateSteps => StepsOfCodecs(isPrivate: true).Concat(
        from member in machine.State
        where member.IsAppended
        select Initial(member.Name.TrimStart('@'), member.Codec, StateEmitter.Reference(member, PrivateClass + ".Initial")))
        .Concat(machine.Migration.Methods.Select(StepOf));

    public static void Emit(CodeWriter writer, IEnumerable<string> steps)
    {
        if (string.Join("\n", steps) is { Length: > 0 } all)
        {
            writer.Open($"internal static global::Dike.MigrationStep[] {Method}() => new global::Dike.MigrationStep[]").Line(all).Close(";").Line();
        }
    }

    /// <summary>The assignments for the contract's initializer.</summary>
    public IEnumerable<string> Properties()
    {
        yield return "Notes = " + string.Join("\n    + ", Notes().Select(note => Text(note.ToLine(machine.WireName))));
        if (SharedSteps.Any())
        {
            yield return $"{Method} = {machine.CodecClass}.{Method}";
        }

        // A client touches the machine's class only if a method may convert a call.
        if (machine.CanBeNamed && machine.Migration.Methods.Any(method => method.Place.IndexOfAny(['{', '(']) >= 0))
        {
            yield return $"MigrationMethods = global::Dike.MachineContract.MigrationMethodsOf<{machine.Type}>";
        }
    }

    private static string PlaceOf(CodecModel codec, CodecPart part) => SchemaNote.MemberOf(ContractLines.NameOf(codec), part.Member.TrimStart('@'));

    private static InitialModel? InitialOf(CodecModel codec, CodecPart part) =>
        ObjectCodecs.AbsentOf(codec, part) is { } absent ? new(absent) : part.Initial;

    private static string Step(string place, bool isInitial, string body, string properties = "") =>
        $"new({Text(place)}, {(isInitial ? "true" : "false")}, static (ref {Reader} reader, ref {Writer} writer) =>\n    {body}){properties},";

    private static IEnumerable<SchemaNote> NotesOf(HandlerModel handler)
    {
        if (handler.IsInternal || handler.Effect is not null)
        {
            yield return new(SchemaNote.Internal, handler.WireName, handler.Effect is null ? "command" : SchemaNote.Effect);
        }

        string names = string.Join(",", handler.WireParameters.Where(one => one.Default is not null).Select(one => one.Name.TrimStart('@')));
        if (names.Length > 0)
        {
            yield return new(SchemaNote.Defaults, handler.WireName, names);
        }
    }

    /// <summary>The pairs of scalars that stand at one place of two types, and differ.</summary>
    private static IEnumerable<string> Retypes(string was, string now) => (WireType.Parse(was), WireType.Parse(now)) switch
    {
        ({ Name: "nullable" } old, _) => Retypes(old.Arguments[0], now),
        (_, { Name: "nullable" } current) => Retypes(was, current.Arguments[0]),
        _ when was != now && WireType.SizeOf(was) is not null && WireType.SizeOf(now) is not null => [$"{was}>{now}"],
        var (old, current) => old.Arguments.Zip(current.Arguments, Retypes).SelectMany(changes => changes),
    };

    private IEnumerable<SchemaNote> Notes() =>
    [
        new(SchemaNote.Order, "", machine.Migration.IsRecorded ? SchemaNote.ByFile : SchemaNote.ByName),
        new(SchemaNote.Format, "", SchemaNote.NewestFormat),
        .. machine.Migration.Notes,
        .. machine.Handlers.Where(handler => handler.IsValid).SelectMany(NotesOf),
        .. from method in machine.Migration.Methods
           where method.ParameterCodec is not null
           let kind = method.IsForObject ? SchemaNote.Reshape : method.IsReverse ? SchemaNote.Reverse : SchemaNote.Migrate
           from note in method.Notes.Select(note => note with { Place = ParameterOf(method) + note.Place })
               .Prepend(new(kind, method.Place, SignatureOf(method)))
           select note,
        .. from method in machine.Migration.Methods
           where method is { ParameterCodec: not null, IsReverse: false, IsForObject: false }
           from change in Retypes(TypeOf(method.ParameterCodec!), TypeOf(method.ResultCodec)).Distinct()
           select new SchemaNote(SchemaNote.Retypes, "", $"{change} {method.Place}"),
        .. from codec in machine.Codecs
           from part in codec.Parts
           let code = InitialOf(codec, part)?.Code
           where code is SchemaNote.Empty or SchemaNote.Unknown
           select new SchemaNote(SchemaNote.Initial, PlaceOf(codec, part), code),
    ];

    private IEnumerable<string> StepsOfCodecs(bool isPrivate) => machine.Codecs.Where(codec => codec.IsPrivate == isPrivate).SelectMany(codec =>
        codec.Form == TypeForm.Packable
            ? [Step(ContractLines.NameOf(codec), isInitial: false, Read(codec.Name))]
            : from part in codec.Parts
              let initial = InitialOf(codec, part)
              where initial is { Code: not (PlainValues.Default or SchemaNote.Empty or SchemaNote.Unknown) }
              select StepOf(codec, part, initial));

    private string StepOf(CodecModel codec, CodecPart part, InitialModel initial) => Step(
        PlaceOf(codec, part),
        isInitial: true,
        initial.MakesOwner
            ? $"{{ var owner = {initial.Code}; {Write(part.Codec, ObjectCodecs.MemberOf(codec, part, "owner"))}; }}"
            : Write(part.Codec, initial.Code),
        initial.IsChecked ? "" : " { IsUnchecked = true }");

    private string StepOf(MigrationMethodModel method) => method.ParameterCodec is { } old
        ? Step(ParameterOf(method), isInitial: false, Write(method.ResultCodec, $"{method.Class}.{method.Name}({Read(old)})"), IsMethod)
        : Step(method.Place, isInitial: true, Write(method.ResultCodec, $"{method.Class}.{method.Name}()"), IsMethod);

    private string SignatureOf(MigrationMethodModel method) => (method.IsReverse ? "~" : "") + method.Name + " " + (
        method.IsForObject ? TypeOf(method.ParameterCodec!) + SchemaNote.Arrow + TypeOf(method.ResultCodec)
        : TypeOf(method.IsReverse ? method.ResultCodec : method.ParameterCodec!));

    private string TypeOf(string codec) => ContractLines.TypeOf(codec, machine);

    private string ParameterOf(MigrationMethodModel method) => SchemaNote.ParameterOf(method.Place, SignatureOf(method));

    private string Initial(string place, string codec, string value) => Step(place, isInitial: true, Write(codec, value));

    private string Read(string codec) => Call(_codecs[codec], "Read", "ref reader");

    private string Write(string codec, string value) => Call(
        _codecs[codec], CollectionForms.HasComparer(_codecs[codec].Form) ? "WriteEntriesOf" : "Write",
        $"ref writer, ({_codecs[codec].Type})({value})");

    private string Call(CodecModel codec, string verb, string arguments) =>
        $"{(codec.IsPrivate ? PrivateClass : machine.CodecClass)}.{verb}{codec.Name}({arguments}{(codec.IsRecursive ? ", 0" : "")})";
}
