using Dike.Generators.Models;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>Emits what a command of the machine schedules others with: each command as a method of <c>Schedule</c>, with the arguments of the client's method.</summary>
/// <remarks>Each effect is a method of <c>EffectStarter</c> in the same class, which so takes no further name from the user.</remarks>
internal static class ScheduleEmitter
{
    public static void Emit(CodeWriter writer, MachineModel machine)
    {
        HandlerModel[] commands = [.. machine.Handlers.Where(handler => !handler.IsQuery && !handler.IsEvent)];
        if (!machine.CanBeNamed || commands.Length == 0)
        {
            return;
        }

        Dictionary<string, CodecModel> codecs = machine.Codecs.ToDictionary(codec => codec.Name, StringComparer.Ordinal);
        writer.Line($"/// <summary>The commands of the state machine <c>{machine.WireName}</c>, to be run later: see <see cref=\"global::Dike.CommandContext.After{{T}}\"/>.</summary>");
        ClientEmitter.EmitCaveats(writer.Line(GeneratedCode), machine.Caveats).Open($"{machine.Accessibility} static class {machine.ClientName}ScheduleExtensions");
        foreach (HandlerModel command in commands)
        {
            EmitMethod(writer, machine, command, codecs);
        }

        writer.Close().Line();
    }

    private static void EmitMethod(CodeWriter writer, MachineModel machine, HandlerModel command, Dictionary<string, CodecModel> codecs)
    {
        string schedule = ClientEmitter.FreeName(command, "schedule");
        (string result, string receiver, string call) =
            command.Effect is null ? ("void", "Schedule", "SetTimer") : ("global::System.Guid", "EffectStarter", "StartEffect");
        foreach (string line in WithoutReturns(command.Documentation))
        {
            writer.Line($"/// {line}");
        }

        writer.Line($"/// <param name=\"{schedule}\">When it runs.</param>");
        ClientEmitter.EmitCaveats(writer, command.Caveats);
        writer.Part($"{(command.IsLocal ? "internal" : "public")} static {result} {command.Name}{command.Generics.Parameters}");
        writer.Part($"(this global::Dike.{receiver}<{machine.Type}> {schedule}");
        ClientEmitter.EmitParameters(writer, command, ", ", hasDefaults: true);
        writer.Line($"){command.Generics.Constraints} =>");
        if (command.IsValid)
        {
            (_, string arguments, string encode) = ClientEmitter.ArgumentsOf(machine, command, codecs);
            writer.Part($"    {schedule}.{call}({machine.ContractClass}.Machine, ");
            writer.Line($"{machine.ContractClass}.Method_{Suffix(command.Tag)}, {arguments}, {encode});").Line();
        }
        else
        {
            writer.Line("    " + PartEmitter.StubBody(command.Name)).Line();
        }
    }

    /// <summary>Nobody gets what a scheduled or one-way command returns.</summary>
    public static IEnumerable<string> WithoutReturns(IEnumerable<string> documentation)
    {
        bool isInside = false;
        foreach (string line in documentation)
        {
            isInside |= line.StartsWith("<returns", StringComparison.Ordinal);
            if (!isInside)
            {
                yield return line;
            }

            isInside &= !line.EndsWith("</returns>", StringComparison.Ordinal) && line != "<returns />";
        }
    }
}
