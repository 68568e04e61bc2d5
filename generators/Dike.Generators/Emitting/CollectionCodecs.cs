using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>
/// Emits the codecs of collections: a length, -1 for null, then the items. A length is checked against the bytes that remain before anything is allocated.
/// </summary>
internal sealed class CollectionCodecs(CodecEmitter emitter)
{
    public void Emit(CodecModel codec)
    {
        if (codec.Form is TypeForm.RawArray or TypeForm.Memory)
        {
            EmitSpan(codec);
        }
        else if (CollectionForms.IsSet(codec.Form) || CollectionForms.IsDictionary(codec.Form))
        {
            new KeyedWriter(codec, emitter).Emit();
            var reader = new KeyedReader(codec, emitter);
            EmitRead(codec, reader);
            if (codec.IsFilledLater || codec.IsRefilledLast)
            {
                reader.EmitInTwoSteps(HasLength(codec));
            }
        }
        else
        {
            EmitSequenceWrite(codec);
            EmitRead(codec, new SequenceReader(codec, emitter));
        }
    }

    private void EmitSpan(CodecModel codec)
    {
        (string element, bool isRaw) = (emitter.Part(codec, 0).Type, ScalarTypes.IsRaw(emitter.Part(codec, 0).Scalar));
        bool isMemory = codec.Form == TypeForm.Memory;
        var write = new CodeWriter();
        if (!isMemory)
        {
            emitter.EmitAbsence(write, codec, "value is null");
        }

        var read = new CodeWriter();
        read.Open($"if (!{HasLength(codec)})");
        read.Line(isMemory ? $"throw {emitter.Shared(codec, $"Malformed({Text(codec.ContractType)})")};" : "return null;").Close().Line();
        read.Line($"{element}[] items = length == 0 ? global::System.Array.Empty<{element}>() : new {element}[length];");
        if (isRaw)
        {
            write.Line($"WriteRaw<{element}>(ref writer, value.Length, value{(isMemory ? ".Span" : "")});");
            read.Line($"ReadRaw<{element}>(ref reader, items);");
        }
        else
        {
            write.Line(emitter.WriteNumber(codec, "value.Length")).Open($"foreach ({element} item in value.Span)").Line(emitter.WritePart(codec, 0, "item")).Close();
            read.Open("for (int index = 0; index < length; index++)").Line($"items[index] = {emitter.ReadPart(codec, 0)};").Close().Line();
        }

        // Memory is equal by its array, and the usual empty one has none.
        read.Line(isMemory ? $"return length == 0 ? default({codec.Type}) : items;" : "return items;");
        emitter.EmitPair(codec, write.ToBody(), read.ToBody());
    }

    private void EmitSequenceWrite(CodecModel codec)
    {
        var write = new CodeWriter();
        emitter.EmitAbsence(write, codec, codec.Form == TypeForm.ImmutableArray ? "value.IsDefault" : "value is null");
        string element = emitter.Part(codec, 0).Type;
        switch (codec.Form)
        {
            case TypeForm.List when !codec.IsStateCollection && ScalarTypes.IsRaw(emitter.Part(codec, 0).Scalar):
                write.Line($"WriteRaw<{element}>(ref writer, value.Count, global::System.Runtime.InteropServices.CollectionsMarshal.AsSpan(value));");
                break;
            case TypeForm.Stack or TypeForm.ImmutableStack:
                // Enumeration starts at the top; the bottom goes first, so that a reader can push.
                write.Line($"{element}[] items = {(codec.Form == TypeForm.Stack ? "value.ToArray()" : "global::System.Linq.Enumerable.ToArray(value)")};").Line(emitter.WriteNumber(codec, "items.Length"));
                write.Open("for (int index = items.Length - 1; index >= 0; index--)").Line(emitter.WritePart(codec, 0, "items[index]")).Close();
                break;
            case TypeForm.ReadOnlyList or TypeForm.ListInterface or TypeForm.ImmutableQueue:
                write.Line($"{element}[] items = global::System.Linq.Enumerable.ToArray(value);").Line(emitter.WriteNumber(codec, "items.Length"));
                write.Open($"foreach ({element} item in items)").Line(emitter.WritePart(codec, 0, "item")).Close();
                break;
            default:
                write.Line(emitter.WriteNumber(codec, codec.Form is TypeForm.Array or TypeForm.ImmutableArray ? "value.Length" : "value.Count"));
                write.Open($"foreach ({element} item in value)").Line(emitter.WritePart(codec, 0, "item")).Close();
                break;
        }

        emitter.EmitWriteMethod(codec, "Write", "", write.ToBody());
    }

    private void EmitRead(CodecModel codec, ICollectionReader reader)
    {
        string depth = codec.IsRecursive ? ", depth" : "";
        var read = new CodeWriter();
        string absent = codec.Form == TypeForm.ImmutableArray ? $"default({codec.Type})" : "null";

        // The collection that a state collection has replaced may have been null.
        string ifAbsent = codec.IsStateCollection ? "length = 0;" : $"return {absent};";
        read.Open($"if (!{HasLength(codec)})").Line(ifAbsent).Close().Line();
        reader.Emit(read);
        if (CollectionForms.IsRestorable(codec.Form))
        {
            string signature = $"{codec.Type} Restore{codec.Name}(ref {Reader} reader, {codec.Type} existing{CodecEmitter.DepthParameter(codec)})";
            emitter.EmitMethod(signature, read.ToBody());
            EmitReadMethod(codec, $"return Restore{codec.Name}(ref reader, null{depth});");
        }
        else
        {
            EmitReadMethod(codec, read.ToBody());
        }
    }

    private string HasLength(CodecModel codec) =>
        emitter.Shared(codec, $"TryReadLength(ref reader, {Number(Math.Max(1, codec.Parts.Sum(part => emitter.Find(part.Codec).MinimumSize)))}, out int length)");

    private void EmitReadMethod(CodecModel codec, string body) =>
        emitter.EmitMethod($"{codec.Type} Read{codec.Name}(ref {Reader} reader{CodecEmitter.DepthParameter(codec)})", body);
}
