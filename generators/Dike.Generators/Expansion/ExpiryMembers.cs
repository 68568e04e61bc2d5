using Dike.Compatibility;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Expansion;

/// <summary>Writes the field and the timer's command of a machine whose keys expire. Stored data depends on their names.</summary>
internal static class ExpiryMembers
{
    public static string Write(LifetimeShape lifetime, bool hasBodies)
    {
        var writer = new MemberWriter(lifetime.Machine, hasBodies);
        string expiry = $"new global::Dike.DikeKeyExpiry<{TypeNames.ForCodec(lifetime.Machine)}>("
            + $"{DefaultValues.Literal((long)Durations.TicksOf(lifetime.ExpireAfter!))}, {DefaultValues.Literal(lifetime.OnExpiry is not null)}, "
            + $"{MemberWriter.Beside(lifetime.Machine, "{0}ScheduleExtensions")}.{GeneratedCommands.Expire})";
        writer.InMachine(() =>
        {
            writer.Code.Line(GeneratedCode).Line("private (long UsedAt, long DueAt) _dikeExpiry;").Line().Line(GeneratedCode);
            writer.Method(
                $"private void {LifetimeShape.NoteUse}(global::Dike.CommandContext context)", $"{expiry}.NoteUse(this, context, ref _dikeExpiry)");
            writer.Code.Line(GeneratedCode).Line("[global::Dike.CommandAttribute(Internal = true)]");
            writer.Code.Open($"private global::Dike.Reply {GeneratedCommands.Expire}(bool isFinal, global::Dike.CommandContext context)");

            // The user's command is called without bodies too, so that the timer's code hash follows it.
            writer.Code.Open(hasBodies ? $"if ({expiry}.Expires(this, context, ref _dikeExpiry, isFinal))" : "if (isFinal)");
            if (lifetime.OnExpiry is { Method: var method } command)
            {
                string call = $"this.{TypeNames.Identifier(method.Name)}({(method.Parameters.IsEmpty ? "" : "context")});";
                writer.Code.Line(command.Form == ResultForm.Reply ? "return " + call : call);
            }

            writer.Code.Close().Line().Line("return global::Dike.Reply.Done;").Close();
        });
        return writer.Code.End();
    }
}
