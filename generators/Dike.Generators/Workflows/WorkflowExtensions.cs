using Dike.Generators.Expansion;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using static Dike.Generators.Emitting.GeneratedNames;
using static Dike.Generators.Expansion.MemberWriter;
using static Dike.Generators.Workflows.WorkflowMembers;

namespace Dike.Generators.Workflows;

/// <summary>Writes the methods by which a workflow awaits its steps and starts over, and the one by which a client waits for it.</summary>
internal sealed class WorkflowExtensions(WorkflowShape workflow, MemberWriter writer)
{
    private readonly string _machine = TypeNames.ForCodec(workflow.Machine);

    /// <param name="steps">All that the workflow could await.</param>
    /// <param name="access">That of the machine's client.</param>
    public void Write(StepShape[] steps, string access)
    {
        writer.Code.Line($"/// <summary>The methods around the workflow <c>{workflow.Name}</c>.</summary>");
        writer.Code.Line(GeneratedCode).Open($"{access} static class {ClientNameOf(workflow.Machine)}WorkflowExtensions");
        Array.ForEach(steps, WriteStep);
        IParameterSymbol[] input = WorkflowShape.InputOf(workflow.Current);
        writer.Code.Line("/// <summary>Runs the current code from its start, with new input and an empty history. It never returns.</summary>");
        writer.Method(
            Header(workflow.Result, "StartOver", $"WorkflowContext<{_machine}>", input),
            $"__on.EndRound<{Spell(workflow.Result)}>([{List(NamesOf(input))}])");
        if (writer.HasBodies)
        {
            WriteWait();
        }

        writer.Code.Close();
    }

    private static string Spell(ITypeSymbol? value) => value is null ? "object?" : TypeNames.ForClient(value);

    private static string Header(ITypeSymbol? value, string name, string receiver, IParameterSymbol[] parameters) =>
        $"internal static {Space}.WorkflowTask{(value is null ? "" : $"<{Spell(value)}>")} {TypeNames.Identifier(name)}"
        + $"({List([$"this {Space}.{receiver} __on", .. parameters.Select(Declare)])})";

    private void WriteStep(StepShape step)
    {
        bool isEffect = step.Handler.IsEffect;
        string receiver = isEffect ? $"WorkflowEffects<{_machine}>" : $"WorkflowTarget<{_machine}, {TypeNames.ForCodec(step.Target)}>";
        string[] parent = step.IsChild ? [Text(WireNameOf(workflow.Machine)), "__id"] : [];
        string call = $"{Beside(step.Target, "{0}ScheduleExtensions")}.{TypeNames.Identifier(step.Handler.Method.Name)}"
            + $"({List(["__to", .. parent, .. NamesOf(step.Parameters)])})";
        writer.Method(
            Header(step.Value, step.Alias, receiver, step.Parameters),
            step.IsUsed
                ? $"__on.AddStep<{Spell(step.Value)}>({Text(step.Name)}, {(isEffect ? "__to" : "(__to, __id)")} => {call})"
                : "throw new global::System.NotSupportedException(\"Only the workflow's own class can call its steps.\")");
    }

    private void WriteWait()
    {
        bool hasValue = workflow.Result is not null;
        string change = hasValue ? "(status, value)" : "status";
        string watch = $"workflow.Watch{(hasValue ? "Result" : "Status")}Async(cancellationToken)";
        if (workflow.Interaction.Reuse != 0)
        {
            // A watch may skip the end of an instance if the next one starts at once.
            change = hasValue ? "(_, status, value)" : "(_, status)";
            watch = "workflow.WatchOutcomeAsync("
                + "(await workflow.OutcomeAsync(null, cancellationToken).ConfigureAwait(false)).Instance, cancellationToken)";
        }

        writer.Code.Line($$"""
            /// <summary>Waits until the workflow has completed, however long that takes.</summary>
            /// <exception cref="{{Space}}.WorkflowFailedException">It has failed, was cancelled, or was not started.</exception>
            public static async {{TaskType}}{{(hasValue ? $"<{Spell(workflow.Result)}>" : "")}} WaitFor{{workflow.Name}}Async(
                this {{Beside(workflow.Machine, "I{0}")}} workflow, {{TokenType}} cancellationToken = default)
            {
                var changes = {{watch}};
                await foreach (var {{change}} in {{TaskType}}AsyncEnumerableExtensions.ConfigureAwait(changes, false))
                {
                    if (status.Phase == {{Space}}.WorkflowPhase.Completed)
                    {
                        return{{(hasValue ? $" ({Spell(workflow.Result)})value!" : "")}};
                    }

                    if (status.Phase != {{Space}}.WorkflowPhase.Running)
                    {
                        throw new {{Space}}.WorkflowFailedException(status);
                    }
                }

                throw new global::System.OperationCanceledException("The watch has ended before the workflow.", cancellationToken);
            }
            """);
    }
}
