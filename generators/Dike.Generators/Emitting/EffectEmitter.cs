using Dike.Generators.Models;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>Emits <c>IStateMachine.Effects</c>: for each effect, how to call it and how to write its result.</summary>
internal static class EffectEmitter
{
    public static void Emit(CodeWriter writer, MachineModel machine, string self)
    {
        HandlerModel[] effects = [.. machine.Handlers.Where(handler => handler is { IsValid: true, Effect: not null })];
        if (effects.Length == 0)
        {
            return;
        }

        Dictionary<string, CodecModel> codecs = machine.Codecs.ToDictionary(codec => codec.Name, StringComparer.Ordinal);
        writer.Line(MarksOf(machine)).Line(HiddenFromEditor);
        writer.Open($"static global::Dike.EffectHandler[] {self}.Effects() => new global::Dike.EffectHandler[]");
        foreach (HandlerModel handler in effects)
        {
            EmitHandler(writer, machine, handler, codecs);
        }

        writer.Close(";").Line();
    }

    private static void EmitHandler(CodeWriter writer, MachineModel machine, HandlerModel handler, Dictionary<string, CodecModel> codecs)
    {
        EffectModel effect = handler.Effect!;
        string owner = handler.BaseClass.Length == 0 ? machine.Type : handler.BaseClass;
        IEnumerable<string> arguments = handler.Parameters.Select(parameter =>
            !parameter.IsContext ? PartEmitter.Read(machine, parameter, codecs[parameter.Codec], "arguments")
            : parameter.Type == TokenType ? "effect.CancellationToken"
            : "effect");
        writer.Line($"global::Dike.EffectHandler.{(effect.PassesValue ? "WithValue" : "WithoutValue")}(");
        writer.Line($"    {machine.ContractClass}.Method_{Suffix(handler.Tag)},").Line($"    {effect.Options},");
        writer.Line($"    static (ref {Reader} arguments, global::Dike.EffectContext effect) => {owner}.{handler.Name}(");
        writer.Line($"        {string.Join(",\n        ", arguments)}){(effect.ReturnsValueTask ? ".AsTask()" : "")},");
        writer.Line(machine.Handlers.FirstOrDefault(other => other.IsValid && other.Tag == effect.ResultTag) is { } result
            ? $"    {machine.ContractClass}.Method_{Suffix(result.Tag)}, {ClientEmitter.ArgumentsOf(machine, result, codecs).Encode}),"
            : "    null, null),");
    }
}
