using Dike.Compatibility;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using static Dike.Generators.Emitting.GeneratedNames;
using static Dike.Generators.Expansion.MemberWriter;

namespace Dike.Generators.Workflows;

// The members behind an InteractionShape. A workflow that asks for none of them gets none, so its contract stays the released one.
internal sealed partial class WorkflowMembers
{
    private const string Ticket = "global::Dike.Deferred";

    private InteractionShape Interaction => workflow.Interaction;

    private string StateType => Interaction.State is { Length: 1 } one
        ? TypeNames.ForClient(one[0].Type)
        : $"({List(Interaction.State.Select(member => $"{TypeNames.ForClient(member.Type)} {InteractionShape.ElementOf(member)}"))})";

    private IEnumerable<string> UpdateTypes =>
        from update in Interaction.Updates
        let name = "update " + update.Name
        select $"    {Space}.DikeWorkflowUpdateType.Of<{TypeNames.ForClient(update.Request)}, {TypeNames.ForClient(update.Reply)}>("
            + $"{Text(name)}, {Text(GeneratedCommands.UpdatePrefix + update.Name)}, "
            + $"static machine => ref (({_machine})machine).{FieldOf(name)}),";

    /// <summary>Writes <c>flow.State</c>. Its class has the same name for all machines, so a pin does not depend on a machine's name.</summary>
    public void WriteStateProperty()
    {
        if (Interaction.State.Length == 0)
        {
            return;
        }

        const string Member = Space + ".DikeWorkflowStateMember";
        writer.Code.Line().Open("internal static partial class DikeWorkflowStates").Open($"extension({Space}.WorkflowContext<{_machine}> __on)");
        writer.Code.Line("/// <summary>What queries and indexes see of this instance, from the end of the current command on.</summary>");
        writer.Code.Line(GeneratedCode).Open($"internal {StateType} State");
        writer.Code.Line(writer.HasBodies ? $"get => ({StateType}){Member}.ValueIn(__on)!;" : "get => throw null!;");
        writer.Code.Line(writer.HasBodies ? $"set => {Member}.SetValueIn(__on, value);" : "set => throw null!;");
        writer.Code.Close().Close().Close();
    }

    private void WriteInteraction()
    {
        WriteState();
        WriteUpdates();
        WriteStartingSignals();
        WriteReuse();
    }

    private void WriteState()
    {
        if (Interaction.State.Length == 0)
        {
            return;
        }

        Field(StateType, "workflow state");
        if (MachineLevels.MembersOf(workflow.Machine).All(one => one.Name != "State" || SymbolNames.HasAttribute(one, KnownNames.GeneratedCode)))
        {
            Summary("What the workflow has last set as its state.");
            writer.Code.Line(GeneratedCode).Line($"[global::Dike.QueryAttribute({Text(GeneratedCommands.StateQuery)})]");
            writer.Method($"{AccessOf(Interaction.State.Select(member => member.Type))} {StateType} State()", StateOf("this"));
        }
    }

    private void WriteUpdates()
    {
        foreach ((string name, ITypeSymbol request, ITypeSymbol reply) in Interaction.Updates)
        {
            string requestType = TypeNames.ForClient(request);
            string replyType = TypeNames.ForClient(reply);
            string rejectLater = $"{Beside(workflow.Machine, "{0}ScheduleExtensions")}.{GeneratedCommands.RejectUpdate}";
            Field($"({requestType} Request, {Ticket}<{replyType}> Ticket)", "update " + name);
            Summary("Sends the running workflow an update, and waits for its answer.");
            writer.Code.Line(GeneratedCode).Line($"[global::Dike.CommandAttribute({Text(GeneratedCommands.UpdatePrefix + name)})]");
            writer.Method(
                $"{AccessOf(request, reply)} global::Dike.Reply<{replyType}> Update(global::Dike.CommandContext __context, {requestType} update)",
                $"{Engine}.Update<{requestType}, {replyType}>(this, __context, {Text("update " + name)}, update, {rejectLater})");
        }

        if (Interaction.Updates.Length > 0)
        {
            string[] parameters = [$"{Ticket}<bool> ticket", "string code", "string? message"];
            Command("Internal = true", "private", GeneratedCommands.RejectUpdate, parameters, "RejectUpdate", "ticket, code, message");
        }
    }

    private void WriteStartingSignals()
    {
        IParameterSymbol[] input = WorkflowShape.InputOf(workflow.Current);
        foreach ((string name, ITypeSymbol type) in Interaction.StartingSignals)
        {
            Summary("Sends the workflow a signal. If the key can start, the same command first starts it with the other arguments.");
            Command(
                Text(GeneratedCommands.SignalOrStartPrefix + name),
                AccessOf(input.Select(one => one.Type).Append(type)),
                "SignalOrStart",
                [$"{TypeNames.ForClient(type)} signal", .. input.Select(one => MarksOf(one, "") + Declare(one))],
                "SignalOrStart",
                $"{Text("signal " + name)}, signal, [{List(NamesOf(input))}]");
        }
    }

    private void WriteReuse()
    {
        if (Interaction.Reuse == 0)
        {
            return;
        }

        Field("long", "workflow instance");
        Field($"(long Instance, {Space}.WorkflowStatus Status)", "workflow previous");
        string members = $"long Instance, {Space}.WorkflowStatus Status";
        string body = $"{Engine}.OutcomeOf<object>(this, context, instance) is var (id, status, _) ? (id, status) : default";
        if (workflow.Result is { } result)
        {
            string value = TypeNames.ForClient(result).TrimEnd('?') + "?";
            Field(TypeNames.ForClient(result), "result previous");
            members += $", {value} Value";
            body = $"{Engine}.OutcomeOf<{value}>(this, context, instance)";
        }

        Summary("The id and the outcome so far of the key's current instance. An id can also name the instance before it.");
        writer.Code.Line(GeneratedCode).Line($"[global::Dike.QueryAttribute({Text(GeneratedCommands.OutcomeQuery)})]");
        writer.Method($"{AccessOf(workflow.Result)} ({members}) Outcome(global::Dike.QueryContext context, long? instance = null)", body);
    }

    /// <summary>The object initializer of the catalog; empty if it needs none.</summary>
    private string CatalogOptions()
    {
        List<string> options = [];
        if (Interaction.State.Length > 0)
        {
            string fields = StateOf($"(({_machine})machine)");
            options.Add($"State = new(static machine => {fields}, static (machine, value) => {fields} = ({StateType})value!, "
                + $"{Values("workflow state")}, static () => new {_machine}())");
        }

        if (Interaction.Reuse != 0)
        {
            options.Add($"Instances = new(({Space}.DikeWorkflowReuse){DefaultValues.Literal(Interaction.Reuse)}, {Values("workflow instance")}, "
                + $"{Values("workflow previous")}, {ValuesOf("result previous", workflow.Result)})");
        }

        // Each command writes the state and the replies, where a replay would write them only once or not at all.
        IEnumerable<ITypeSymbol> written = Interaction.State.Select(member => member.Type).Concat(Interaction.Updates.Select(one => one.Reply));
        if (written.Any(type => !new UndoKinds(workflow.Types, workflow.Types.Compilation).IsPlain(type)))
        {
            options.Add("AlwaysReplays = true");
        }

        return options.Count == 0 ? "" : $" {{ {List(options)} }}";

        string Values(string name) => $"{Space}.WorkflowValues.Of(static (object machine) => ref (({_machine})machine).{FieldOf(name)})";
    }

    private string StateOf(string machine) => $"({List(Interaction.State.Select(member => $"{machine}.{TypeNames.Identifier(member.Name)}"))})";

    private void Field(string type, string name) => writer.Code.Line(GeneratedCode).Line($"private {Array}<{type}> {FieldOf(name)} = [];").Line();
}
