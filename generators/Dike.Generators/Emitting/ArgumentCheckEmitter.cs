using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>
/// Emits what a client checks in arguments. Each method returns the path to the first fault and what it is, or null.
/// It is a walk of its own, so that other clients pay nothing. It counts no depth, because the value has just been written.
/// </summary>
internal sealed class ArgumentCheckEmitter(MachineModel machine, CodecEmitter emitter)
{
    private const string Null = " is null, but its type is not nullable. Give it a value, or declare it nullable.";
    private const string Set = " is a set, but would arrive as a List, which takes duplicates. Declare it as a set, or give it a List.";

    /// <summary>The method that checks all arguments of a handler; null if it needs none.</summary>
    public static string? MethodOf(HandlerModel handler) =>
        handler.Parameters.Any(parameter => parameter.Check is not null) ? "FindFault_" + Suffix(handler.Tag) : null;

    public void Emit()
    {
        foreach (HandlerModel handler in machine.Handlers.Where(handler => MethodOf(handler) is not null))
        {
            IReadOnlyList<ParameterModel> parameters = handler.WireParameters;
            string types = string.Join(", ", parameters.Select(parameter => emitter.Find(parameter.Codec).Type));
            var body = new CodeWriter();
            body.Line($"var value = ({(parameters.Count == 1 ? types : $"({types})")})arguments;");
            for (int index = 0; index < parameters.Count; index++)
            {
                string value = parameters.Count == 1 ? "value" : "value.Item" + Number(index + 1);
                EmitCall(body, parameters[index].Check, value, parameters[index].Name.TrimStart('@'));
            }

            EmitMethod($"{MethodOf(handler)}(object arguments)", body);
        }

        foreach (ArgumentCheckModel check in machine.ArgumentChecks)
        {
            Emit(check, emitter.Find(check.Codec));
        }
    }

    private static void EmitCall(CodeWriter body, string? check, string value, string path)
    {
        if (check is not null)
        {
            body.Open($"if ((fault = {check}({value})) is not null)").Line($"return {Text(path)} + fault;").Close().Line();
        }
    }

    /// <summary>A lazy sequence is skipped, because a second enumeration could have side effects.</summary>
    private string? SkipOf(CodecModel codec) => codec.Form switch
    {
        TypeForm.ReadOnlyList => $"value is not global::System.Collections.Generic.IReadOnlyCollection<{emitter.Part(codec, 0).Type}>",
        TypeForm.ImmutableArray => "value.IsDefault",
        _ => codec.IsReference || codec.Form == TypeForm.Nullable ? "value is null" : null,
    };

    private static (string Value, string Path) Reach(CodecModel codec, CheckedPlace place) => codec.Form switch
    {
        TypeForm.Object => (
            ObjectCodecs.MemberOf(codec, codec.Parts.First(part => part.Member == place.Member), "value"), "." + place.Member.TrimStart('@')),
        TypeForm.Nullable => ("value.GetValueOrDefault()", ""),
        TypeForm.Tuple => ("value.Item" + Number(place.Index + 1), ".Item" + Number(place.Index + 1)),
        TypeForm.KeyValuePair => place.Index == 0 ? ("value.Key", ".Key") : ("value.Value", ".Value"),
        TypeForm.PriorityQueue => place.Index == 0 ? ("item.Priority", "[].Priority") : ("item.Element", "[].Element"),
        _ when CollectionForms.IsDictionary(codec.Form) => place.Index == 0 ? ("item.Key", "[].Key") : ("item.Value", "[].Value"),
        _ => ("item", "[]"),
    };

    private void Emit(ArgumentCheckModel check, CodecModel codec)
    {
        var body = new CodeWriter();
        if (SkipOf(codec) is { } skip)
        {
            body.Open($"if ({skip})").Line("return null;").Close().Line();
        }

        foreach (CheckedPlace subclass in check.Places.Where(place => place.Index < 0))
        {
            string type = emitter.Find(subclass.Codec).Type;
            body.Open($"if (((object)value).GetType() == typeof({type}))");
            body.Line(subclass.Check is null ? "return null;" : $"return {subclass.Check}(({type})value);").Close().Line();
        }

        bool isCollection = codec.Form is not (TypeForm.Nullable or TypeForm.Tuple or TypeForm.KeyValuePair or TypeForm.Object or TypeForm.Union);
        if (isCollection)
        {
            string items = codec.Form == TypeForm.PriorityQueue ? ".UnorderedItems" : codec.Form == TypeForm.Memory ? ".Span" : "";
            body.Open($"foreach (var item in value{items})");
        }

        foreach (CheckedPlace place in check.Places.Where(place => place.Index >= 0))
        {
            EmitPlace(body, codec, place);
        }

        EmitMethod($"{check.Name}({codec.Type} value)", isCollection ? body.Close().Line() : body);
    }

    private void EmitPlace(CodeWriter body, CodecModel owner, CheckedPlace place)
    {
        (string value, string path) = Reach(owner, place);
        if (place.RefusesNull)
        {
            body.Open($"if ({value} is null)").Line($"return {Text(path + Null)};").Close().Line();
        }

        if (place.RefusesSet)
        {
            string set = $"global::System.Collections.Generic.ISet<{emitter.Part(emitter.Find(place.Codec), 0).Type}>";
            body.Open($"if ({value} is {set})").Line($"return {Text(path + Set)};").Close().Line();
        }

        EmitCall(body, place.Check, value, path);
    }

    private void EmitMethod(string signature, CodeWriter body) =>
        emitter.EmitMethod("string " + signature, "string fault;\n" + body.Line("return null;").ToBody());
}
