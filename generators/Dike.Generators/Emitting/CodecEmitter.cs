using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>
/// Emits the codecs of one machine, written out in full: a static pair <c>WriteX</c> and <c>ReadX</c> per type that call each other directly,
/// and cached delegates where the runtime needs them. Types private to the machine have theirs inside it, all others in a file-local class.
/// </summary>
internal sealed class CodecEmitter
{
    private readonly CodeWriter _writer;
    private readonly Dictionary<string, CodecModel> _codecs;
    private readonly string _sharedClass;

    private CodecEmitter(CodeWriter writer, MachineModel machine)
    {
        _writer = writer;
        _codecs = machine.Codecs.ToDictionary(codec => codec.Name, StringComparer.Ordinal);
        _sharedClass = machine.CodecClass;
    }

    /// <summary>Nothing that was written before <paramref name="callersAt"/> calls a codec's helpers.</summary>
    public static void EmitShared(CodeWriter writer, MachineModel machine, int callersAt)
    {
        var body = new CodeWriter();
        var emitter = new CodecEmitter(body, machine);
        emitter.EmitAll(machine.Codecs.Where(codec => !codec.IsPrivate));
        new ArgumentCheckEmitter(machine, emitter).Emit();
        writer.Line(MarksOf(machine)).Open($"file static class {machine.Client.LocalName}Codec");
        writer.Line(body.ToBody()).Line();
        MigrationEmitter.Emit(writer, new MigrationEmitter(machine).SharedSteps);
        SupportEmitter.Emit(writer, callersAt);
        writer.Close();
    }

    public static void EmitPrivate(CodeWriter writer, MachineModel machine) =>
        new CodecEmitter(writer, machine).EmitAll(machine.Codecs.Where(codec => codec.IsPrivate));

    private void EmitAll(IEnumerable<CodecModel> codecs)
    {
        foreach (CodecModel codec in codecs)
        {
            if (codec.NeedsDelegates)
            {
                EmitDelegates(codec);
            }

            EmitCodec(codec);
            if (codec.IsVisited)
            {
                new VisitEmitter(codec, this).Emit();
            }
        }
    }

    /// <summary>
    /// What follows the verb in the names of what writes a whole result. A collection with texts as keys may be returned whatever its comparer: they differ for the default one, too. A sorted one
    /// would come in another order.
    /// </summary>
    public static string ResultNameOf(CodecModel codec, Dictionary<string, CodecModel> codecs) =>
        (CollectionForms.HasComparer(codec.Form) && !CollectionForms.IsSorted(codec.Form) && codecs[codec.Parts[0].Codec].Scalar == "String" ? "EntriesOf" : "") + codec.Name;

    private void EmitDelegates(CodecModel codec)
    {
        string read = codec.IsRecursive ? $"static (ref {Reader} reader) => Read{codec.Name}(ref reader, 0)" : $"Read{codec.Name}";
        foreach (string name in new[] { codec.Name, ResultNameOf(codec, _codecs) }.Distinct())
        {
            string write = codec.IsRecursive ? $"static (ref {Writer} writer, {codec.Type} value) => Write{name}(ref writer, value, 0)" : $"Write{name}";
            _writer.Line($"internal static readonly global::Dike.Encode<{codec.Type}> Encode{name} = {write};");
        }

        _writer.Line($"internal static readonly global::Dike.Decode<{codec.Type}> Decode{codec.Name} = {read};").Line();
    }

    private void EmitCodec(CodecModel codec)
    {
        switch (codec.Form)
        {
            case TypeForm.Scalar:
                EmitPair(codec, ScalarCodecs.Write(codec.Scalar), ScalarCodecs.Read(codec.Scalar));
                break;
            case TypeForm.Enum:
                string underlying = _codecs[codec.Parts[0].Codec].Type;
                EmitPair(codec, WriteNumber(codec, $"({underlying})value"), $"return ({codec.Type}){Shared(codec, $"ReadNumber<{underlying}>(ref reader)")};");
                break;
            case TypeForm.Packable:
                new ObjectCodecs(this).EmitPackable(codec);
                break;
            case TypeForm.Grid:
                GridCodecs.Emit(codec, this);
                break;
            case TypeForm.Union:
                UnionCodecs.Emit(codec, this);
                break;
            case TypeForm.Nullable or TypeForm.Tuple or TypeForm.KeyValuePair or TypeForm.Object or TypeForm.Converted:
                new ObjectCodecs(this).Emit(codec);
                break;
            default:
                new CollectionCodecs(this).Emit(codec);
                break;
        }
    }

    /// <summary>Emits the two methods of a codec from their bodies.</summary>
    public void EmitPair(CodecModel codec, string write, string read)
    {
        EmitMethod($"void Write{codec.Name}(ref {Writer} writer, {codec.Type} value{DepthParameter(codec)})", write);
        EmitMethod($"{codec.Type} Read{codec.Name}(ref {Reader} reader{DepthParameter(codec)})", read);
    }

    /// <summary>Emits a method that takes a value of the codec's type and writes it.</summary>
    public void EmitWriteMethod(CodecModel codec, string verb, string more, string body) =>
        EmitMethod($"void {verb}{codec.Name}(ref {Writer} writer, {codec.Type} value{more}{DepthParameter(codec)})", body);

    public void EmitMethod(string signature, string body) => _writer.Open("internal static " + signature).Line(body).Close().Line();

    /// <summary>Emits a class whose method gives a reference to a field that generated code may not assign.</summary>
    public void EmitAccessor(string name, FieldModel field, bool isOfClass) => EmitAccessor(_writer, "private", name, field, isOfClass);

    /// <inheritdoc cref="EmitAccessor(string, FieldModel, bool)"/>
    public static void EmitAccessor(CodeWriter writer, string access, string name, FieldModel field, bool isOfClass) => writer
        .Open($"{access} static class {name}{field.Generics.Parameters}{field.Generics.Constraints}")
        .Line(FieldAccessor(field.Name)).Line($"internal static extern ref {field.Type} {field.Method}({(isOfClass ? "" : "ref ")}{field.Owner} owner);")
        .Close().Line();

    public CodecModel Find(string name) => _codecs[name];

    public CodecModel Part(CodecModel codec, int index) => Find(codec.Parts[index].Codec);

    /// <summary>A call that writes <paramref name="value"/> with the codec of one part.</summary>
    public string WritePart(CodecModel codec, int index, string value, string writer = "writer", string verb = "Write")
    {
        CodecModel part = Part(codec, index);
        return $"{MethodOfPart(codec, index, verb)}(ref {writer}, {value}{DepthArgument(codec, part)});";
    }

    /// <summary>An expression that reads a value with the codec of one part.</summary>
    public string ReadPart(CodecModel codec, int index, string verb = "Read") => $"{MethodOfPart(codec, index, verb)}(ref reader{DepthArgument(codec, Part(codec, index))})";

    /// <summary>The name of a method of the codec of one part.</summary>
    public string MethodOfPart(CodecModel codec, int index, string verb) => ClassOf(codec, Part(codec, index)) + verb + codec.Parts[index].Codec;

    /// <summary>A call that writes a length or another number, the same on every processor.</summary>
    public string WriteNumber(CodecModel codec, string value) => Shared(codec, $"WriteNumber(ref writer, {value});");

    /// <summary>Emits what a collection's writer does for null: the length -1 stands for it.</summary>
    public void EmitAbsence(CodeWriter write, CodecModel codec, string isNull) =>
        write.Open($"if ({isNull})").Line(WriteNumber(codec, "-1")).Line("return;").Close().Line();

    /// <summary>A call of a method that all codecs share.</summary>
    public string Shared(CodecModel from, string call) => from.IsPrivate ? $"{_sharedClass}.{call}" : call;

    /// <summary>Only objects and converted values count as a level: every cycle of types goes through one.</summary>
    private static string DepthArgument(CodecModel from, CodecModel to)
    {
        if (!to.IsRecursive)
        {
            return "";
        }

        return from switch
        {
            { IsRecursive: false } => ", 0",
            { Form: TypeForm.Object or TypeForm.Converted } => ", depth + 1",
            _ => ", depth",
        };
    }

    public static string DepthParameter(CodecModel codec) => codec.IsRecursive ? ", int depth" : "";

    private string ClassOf(CodecModel from, CodecModel to) => from.IsPrivate == to.IsPrivate ? "" : to.IsPrivate ? PrivateClass + "." : _sharedClass + ".";
}
