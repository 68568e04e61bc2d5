using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>
/// Emits <c>VisitX</c>, which shows the runtime all that can change in a value. It is a walk of its own, so that arguments, results and snapshots, which share the
/// writing methods, pay nothing. It counts no depth: the value has just been written.
/// </summary>
internal sealed class VisitEmitter(CodecModel codec, CodecEmitter emitter)
{
    public void Emit()
    {
        var body = new CodeWriter();
        if (Absence() is { } absence)
        {
            body.Open($"if ({absence})").Line("return;").Close().Line();
        }

        EmitSubclasses(body);
        if (codec.Sharing != Sharing.Free)
        {
            body.Line(Note());
        }

        if (codec.Form != TypeForm.Converted && codec.Parts.Any(part => emitter.Find(part.Codec).IsVisited))
        {
            EmitParts(body);
        }

        string signature = $"{codec.Name}({SharedObjects} shared, {codec.Type} value)";
        if (codec.Form == TypeForm.SortedSet)
        {
            emitter.EmitMethod("void VisitViewOr" + signature, body.ToBody());
            string message = $"A view of a {codec.ContractType} would be restored without its bounds and its set. Keep a copy: new(view, view.Comparer).";
            body = new CodeWriter();
            body.Open($"if (value is not null && value.GetType() != typeof({codec.Type}))").Line($"throw new {Malformed}({Text(message)});").Close().Line();
            body.Line($"VisitViewOr{codec.Name}(shared, value);");
        }

        emitter.EmitMethod("void Visit" + signature, body.ToBody());
    }

    private void EmitSubclasses(CodeWriter body)
    {
        CodecModel union = UnionCodecs.OfSubclasses(codec);
        foreach (int index in Enumerable.Range(0, union.Parts.Count).Where(index => emitter.Part(union, index).IsVisited))
        {
            string type = emitter.Part(union, index).Type;
            body.Open($"if (((object)value).GetType() == typeof({type}))");
            body.Line($"{emitter.MethodOfPart(union, index, "Visit")}(shared, ({type})value);").Line("return;").Close().Line();
        }
    }

    private string RequireHashed(string kind)
    {
        bool isReadOnly = codec.ContractType.StartsWith("System.Collections.Generic.IReadOnly", StringComparison.Ordinal);
        return $"shared.Require{kind}(value, {Text(codec.ContractType)}, isMutable: {(isReadOnly ? "false" : "true")});";
    }

    /// <summary>An empty array cannot change, and most are one object.</summary>
    private string? Absence() => codec.Form switch
    {
        TypeForm.Array or TypeForm.RawArray => "value is null || value.Length == 0",
        TypeForm.ImmutableArray => "value.IsDefault",
        TypeForm.Nullable => "!value.HasValue",
        _ => codec.IsReference ? "value is null" : null,
    };

    private string Note() => codec switch
    {
        { Sharing: Sharing.Refused } => $"shared.Refuse(value, {Text(codec.ContractType)});",
        { Form: TypeForm.Converted } => "shared.CopyUnseen();",
        { Form: TypeForm.Memory } => $"shared.CopyMemory<{emitter.Part(codec, 0).Type}>(value);",
        { Form: TypeForm.ReadOnlyList } => $"shared.CopyList<{emitter.Part(codec, 0).Type}>(value);",
        { Form: TypeForm.ListInterface } => $"shared.RequireList(value, {Text(codec.ContractType)});",
        { Form: TypeForm.SetInterface } => RequireHashed("Set"),
        { Form: TypeForm.DictionaryInterface } => RequireHashed("Dictionary"),
        _ => "shared.Copy(value);",
    };

    private void EmitParts(CodeWriter body)
    {
        bool isCollection = codec.Form is not (TypeForm.Nullable or TypeForm.Tuple or TypeForm.KeyValuePair or TypeForm.Object or TypeForm.Union);
        if (isCollection)
        {
            body.Open(codec.Form == TypeForm.PriorityQueue ? "foreach (var item in value.UnorderedItems)" : "foreach (var item in value)");
        }

        foreach (int index in Enumerable.Range(0, codec.Parts.Count).Where(index => emitter.Part(codec, index).IsVisited))
        {
            string call = $"{emitter.MethodOfPart(codec, index, "Visit")}(shared, {PartOf(index)});";
            if (codec.Form == TypeForm.Union)
            {
                body.Open($"if (((object)value).GetType() == typeof({emitter.Part(codec, index).Type}))").Line(call).Close().Line();
            }
            else
            {
                body.Line(call);
            }
        }

        if (isCollection)
        {
            body.Close();
        }
    }

    private string PartOf(int index) => codec.Form switch
    {
        TypeForm.Nullable => "value.GetValueOrDefault()",
        TypeForm.Tuple => "value.Item" + Number(index + 1),
        TypeForm.KeyValuePair => index == 0 ? "value.Key" : "value.Value",
        TypeForm.Object => ObjectCodecs.MemberOf(codec, codec.Parts[index], "value"),
        TypeForm.PriorityQueue => index == 0 ? "item.Priority" : "item.Element",
        TypeForm.Union => $"({emitter.Part(codec, index).Type})value",
        _ => !CollectionForms.IsDictionary(codec.Form) ? "item" : index == 0 ? "item.Key" : "item.Value",
    };
}
