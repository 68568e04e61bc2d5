using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>Emits the codecs of nullables, tuples, pairs and user types: always member by member, because padding and layout are no content.</summary>
internal sealed class ObjectCodecs(CodecEmitter emitter)
{
    public void Emit(CodecModel codec)
    {
        switch (codec.Form)
        {
            case TypeForm.Nullable:
                EmitNullable(codec);
                break;
            case TypeForm.Tuple:
                string[] items = [.. codec.Parts.Select((_, index) => "Item" + Number(index + 1))];
                EmitValue(codec, items, locals => locals.Length == 1 ? $"new {codec.Type}({locals[0]})" : $"({string.Join(", ", locals)})");
                break;
            case TypeForm.KeyValuePair:
                EmitValue(codec, ["Key", "Value"], locals => $"new {codec.Type}({string.Join(", ", locals)})");
                break;
            case TypeForm.Converted:
                EmitConverted(codec);
                break;
            case TypeForm.Object when codec.IsResultOfStruct:
                EmitResultOfStruct(codec);
                break;
            default:
                EmitObject(codec);
                break;
        }
    }

    /// <summary>MemoryPack, too, writes a value as its declared class.</summary>
    public void EmitPackable(CodecModel codec)
    {
        var write = new CodeWriter();
        EmitClassCheck(write, codec, "value is not null && ");
        emitter.EmitPair(codec, write.Line("writer.WritePackable(value);").ToBody(), $"return reader.ReadPackable<{codec.Type}>();");
    }

    private static void EmitClassCheck(CodeWriter write, CodecModel codec, string unlessNull = "")
    {
        if (codec is { IsSealed: false, Form: not TypeForm.Converted })
        {
            write.Open($"if ({unlessNull}((object)value).GetType() != typeof({codec.Type}))");
            string message = $"A value of a class derived from {codec.ContractType} would lose what the derived class adds. "
                + "Use a serializable, non-generic subclass from the project of the base class or of the machine, and no Proven marks.";
            write.Line($"throw new {Malformed}({Text(message)});").Close().Line();
        }
    }

    private void EmitNullable(CodecModel codec)
    {
        var write = new CodeWriter();
        write.Line("writer.WriteUnmanaged(value.HasValue ? (byte)1 : (byte)0);");
        write.Open("if (value.HasValue)").Line(emitter.WritePart(codec, 0, "value.GetValueOrDefault()")).Close();

        // Not null: that would go through an implicit conversion of the value's type, from a text or an array, and come out as a value.
        emitter.EmitPair(codec, write.ToBody(), $"return {emitter.Shared(codec, "ReadFlag(ref reader)")} ? {emitter.ReadPart(codec, 0)} : default({codec.Type});");
    }

    private void EmitValue(CodecModel codec, string[] members, Func<string[], string> construct)
    {
        var write = new CodeWriter();
        var read = new CodeWriter();
        EmitMembers(codec, [.. members.Select(member => "value." + member)], write, read);
        read.Line($"return {construct(LocalsOf(codec))};");
        emitter.EmitPair(codec, write.ToBody(), read.ToBody());
    }

    /// <summary>
    /// The value is held against the surrogate itself, not against its bytes: a wrapper compares the list in it by identity, and that has a codec of its own to answer for it.
    /// Behind the writing, which nothing that the converter does to the surrogate can change then.
    /// </summary>
    private void EmitConverted(CodecModel codec)
    {
        (CodeWriter write, CodeWriter read) = Begin(codec);
        string surrogate = emitter.Part(codec, 0).Type;
        string types = $"<{codec.Converter}, {codec.Type}, {surrogate}>";
        write.Line($"{surrogate} surrogate = global::Dike.Surrogates.Of{types}(value);");
        EmitMembers(codec, ["surrogate"], write, read);
        write.Line($"global::Dike.Surrogates.Require{types}(value, surrogate);");
        emitter.EmitPair(codec, write.ToBody(), read.Line($"return global::Dike.Surrogates.ValueOf{types}({LocalsOf(codec)[0]});").ToBody());
    }

    /// <summary>What stands in front of the members: null, and the limit of depth.</summary>
    private (CodeWriter Write, CodeWriter Read) Begin(CodecModel codec)
    {
        var write = new CodeWriter();
        var read = new CodeWriter();
        string count = Number(codec.Parts.Count);
        if (codec.IsReference)
        {
            write.Open("if (value is null)").Line("writer.WriteNullObjectHeader();").Line("return;").Close().Line();
            UnionCodecs.EmitSubclasses(codec, emitter, write, read);
            EmitClassCheck(write, codec);
            string header = emitter.Shared(codec, $"TryReadMembers(ref reader, {Number(codec.Parts.Count(part => !part.IsAppended))}, {count}, {Text(codec.ContractType)}, out int count)");
            read.Open($"if (!{header})").Line("return null;").Close().Line();
        }

        if (codec.IsRecursive)
        {
            // Behind the null check: the absence below the deepest level is no level of its own.
            string check = emitter.Shared(codec, $"RequireDepth(depth, {Text(codec.ContractType)});");
            write.Line(check);
            read.Line(check);
        }

        return (write, read);
    }

    private void EmitObject(CodecModel codec)
    {
        (CodeWriter write, CodeWriter read) = Begin(codec);
        if (codec.Parts.Any(part => part.Field?.Comparer == ComparerSource.Constructor))
        {
            write.Line($"{codec.Type} initial = new {codec.Type}();");
        }

        EmitMembers(codec, [.. codec.Parts.Select(part => MemberOf(codec, part, "value"))], write, read);
        if (codec.SkipsConstructorOfDefault)
        {
            IEnumerable<string> tests = LocalsOf(codec).Select((local, index) => HasPrivatePart(emitter.Part(codec, index))
                ? AppendedParts.HasBytesOf(new WrittenPart(emitter.Part(codec, index), local, "default", value => emitter.WritePart(codec, index, value)))
                : IsDefault(codec, emitter.Part(codec, index), local));
            read.Open($"if ({string.Join(" && ", tests)})").Line("return default;").Close().Line();
        }

        EmitConstruction(codec, read);
        emitter.EmitPair(codec, write.ToBody(), read.ToBody());
    }

    private void EmitResultOfStruct(CodecModel codec)
    {
        (CodeWriter write, CodeWriter read) = Begin(codec);
        string value = $"(value.Succeeded ? value.Value : default({emitter.Part(codec, codec.ConstructorParts[1]).Type}))";
        EmitMembers(codec, [.. codec.Parts.Select(part => part.Member == "Value" ? value : MemberOf(codec, part, "value"))], write, read);
        string[] arguments = [.. codec.ConstructorParts.Select(index => LocalsOf(codec)[index])];
        read.Line($"return new {codec.Type}({arguments[0]}, {arguments[1]}.GetValueOrDefault(), {string.Join(", ", arguments.Skip(2))});");
        emitter.EmitPair(codec, write.ToBody(), read.ToBody());
    }

    private bool HasPrivatePart(CodecModel codec) =>
        codec is { IsReference: false, Form: TypeForm.Object or TypeForm.Tuple or TypeForm.KeyValuePair }
        && (codec.IsResultOfStruct || codec.Parts.Any(part => part.IsPrivate || HasPrivatePart(emitter.Find(part.Codec))));

    private string AreDefault(CodecModel reader, CodecModel owner, IEnumerable<string> values) =>
        string.Join(" && ", values.Select((value, index) => IsDefault(reader, emitter.Part(owner, index), value)));

    /// <summary>Part by part, for padding is no content.</summary>
    private string IsDefault(CodecModel reader, CodecModel codec, string value) => codec switch
    {
        { IsReference: true } or { Form: TypeForm.Nullable } => $"{value} is null",
        { Form: TypeForm.ImmutableArray } => $"{value}.IsDefault",
        { Form: TypeForm.Memory } => $"{value}.IsEmpty",
        { Scalar: "BigInteger" } => $"{value}.IsZero",
        { Scalar: "DateTimeOffset" } => $"{value}.EqualsExact(default)",
        { Form: TypeForm.Scalar or TypeForm.Enum } => emitter.Shared(reader, $"HaveSameBits({value}, default({codec.Type}))"),
        { Form: TypeForm.Tuple } => AreDefault(reader, codec, codec.Parts.Select((_, index) => $"{value}.Item{Number(index + 1)}")),
        { Form: TypeForm.KeyValuePair } => AreDefault(reader, codec, [value + ".Key", value + ".Value"]),
        _ => AreDefault(reader, codec, codec.Parts.Select(part => $"{value}.{part.Member}")),
    };

    /// <summary>A collection in a field is replaced, not refilled: the one that the constructor gave may be a static one, or another member's.</summary>
    private void EmitConstruction(CodecModel codec, CodeWriter read)
    {
        if (codec.Parts.All(part => part is { Field: null, Correction: null }))
        {
            read.Line($"return {Construct(codec)};");
            return;
        }

        read.Line($"{codec.Type} value = {(codec.SkipsConstructor ? WithoutConstructor(codec) : Construct(codec))};");
        string[] locals = LocalsOf(codec);
        foreach (int index in Enumerable.Range(0, locals.Length).Where(index => codec.Parts[index] is not { Field: null, Correction: null }))
        {
            CodecPart part = codec.Parts[index];
            FieldModel model = part.Field ?? part.Correction!;
            string field = FieldOf(codec, part, model, "value");
            emitter.EmitAccessor(AccessorOf(codec, part), model, codec.IsReference);

            // What a constructor of another assembly makes of a default is not known here. Where old data lack the member that counts, as when their commands run again.
            string ifGiven = part is { IsAppended: true, Correction: not null } && codec.ConstructorParts.Contains(index) ? $"if (count > {Number(index)}) " : "";
            string ifChanged = part.Correction is null ? "" : $"if (!{emitter.Shared(codec, $"HaveSameBits(value.{part.Member}, {locals[index]})")}) ";
            string filled = $"{IfAbsent(codec, index)}{emitter.MethodOfPart(codec, index, "Fill")}({locals[index]}, {field})";
            string statement = $"{ifGiven}{ifChanged}{field} = {(IsFilledLater(part) ? filled : locals[index])};";
            read.Line(IsFilledLater(part) ? KeyedReader.Naming($"{codec.ContractType}.{part.Member.TrimStart('@')}", statement) : statement);
        }

        read.Line("return value;");
    }

    private void EmitMembers(CodecModel codec, string[] values, CodeWriter write, CodeWriter read)
    {
        string[] locals = LocalsOf(codec);
        var parts = new List<WrittenPart>();
        foreach (int index in Enumerable.Range(0, values.Length))
        {
            CodecPart part = codec.Parts[index];
            parts.Add(new WrittenPart(emitter.Part(codec, index), values[index], AbsentOf(codec, part), value => Write(codec, index, value)));
            read.Line(IsFilledLater(part)
                ? $"var {locals[index]} = {(part.IsAppended ? $"count <= {Number(index)} ? null : " : "")}{emitter.ReadPart(codec, index, "ReadEntriesOf")};"
                : $"{emitter.Part(codec, index).Type} {locals[index]} = {IfAbsent(codec, index)}{emitter.ReadPart(codec, index)};");
        }

        AppendedParts.EmitWrite(write, parts, hasHeader: codec.IsReference);
    }

    private string Write(CodecModel codec, int index, string value) => (codec.Parts[index].Field?.Comparer ?? ComparerSource.Default) switch
    {
        ComparerSource.Default => emitter.WritePart(codec, index, value),
        ComparerSource.Initializer => emitter.WritePart(codec, index, value, verb: "WriteEntriesOf"),
        ComparerSource.Constructor => emitter.WritePart(codec, index, $"{value}, {MemberOf(codec, codec.Parts[index], "initial")}", verb: "Export"),
    };

    /// <summary>The first half of a conditional expression for a member that data may lack; empty for others.</summary>
    private string IfAbsent(CodecModel codec, int index) =>
        AbsentOf(codec, codec.Parts[index]) is { } absent ? $"count <= {Number(index)} ? ({emitter.Part(codec, index).Type})({absent}) : " : "";

    public static string? AbsentOf(CodecModel codec, CodecPart part) =>
        !part.IsAppended ? null : part.Absent == ContractPart.Initial ? MemberOf(codec, part, $"new {codec.Type}()") : part.Absent;

    private static bool IsFilledLater(CodecPart part) => part.Field is { Comparer: not ComparerSource.Default };

    public static string MemberOf(CodecModel codec, CodecPart part, string owner) =>
        part.Field is null ? $"{owner}.{part.WrittenFrom ?? part.Member}" : FieldOf(codec, part, part.Field, owner);

    private static string FieldOf(CodecModel codec, CodecPart part, FieldModel field, string owner) => $"{AccessorOf(codec, part)}{field.TypeArguments}.{field.Method}({(codec.IsReference ? "" : "ref ")}{owner})";

    private static string AccessorOf(CodecModel codec, CodecPart part) => $"FieldOf{codec.Name}_{part.Member.TrimStart('@')}";

    private static string WithoutConstructor(CodecModel codec) =>
        codec.IsReference ? $"({codec.Type})global::System.Runtime.CompilerServices.RuntimeHelpers.GetUninitializedObject(typeof({codec.Type}))" : "default";

    private static string Construct(CodecModel codec)
    {
        string[] locals = LocalsOf(codec);
        string arguments = string.Join(", ", codec.ConstructorParts.Select(index => locals[index]));
        string initializer = string.Join(", ", codec.InitializerParts.Select(index => $"{codec.Parts[index].Member} = {locals[index]}"));
        return $"new {codec.Type}({arguments}){(initializer.Length == 0 ? "" : $" {{ {initializer} }}")}";
    }

    private static string[] LocalsOf(CodecModel codec) => [.. codec.Parts.Select((_, index) => "member" + Number(index))];
}
