using Dike.Compatibility;
using Dike.Generators.Emitting;
using Dike.Generators.Shapes;
using Dike.Generators.Workflows;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Identity;

/// <summary>
/// Hashes each method of a workflow with all that it reaches. Instances store that hash, so it leaves out what retiring a method changes:
/// its name and attributes. One more part has those, so that a change of them is a deploy too.
/// </summary>
internal static class WorkflowParts
{
    public static IEnumerable<CodePart> Of(MachineShape machine, IEnumerable<StepShape>? steps, SourcePieces sources, LibraryFiles libraries)
    {
        if (steps is null)
        {
            yield break;
        }

        var workflow = new WorkflowShape(machine.Type, machine.Types.Compilation);
        SourcePieces pinned = sources.ForWorkflowOf(machine.Type);
        var options = new Reach(machine, sources);
        options.AddFact($"{workflow.Current.Name} {workflow.KeepFor}");
        if (workflow.Interaction.Reuse != 0)
        {
            options.AddFact("reuse " + GeneratedNames.Number((uint)workflow.Interaction.Reuse));
        }

        if (workflow.KeepEarlySignalsFor is { } time)
        {
            options.AddFact("early signals " + time);
        }

        foreach (IMethodSymbol method in workflow.Methods)
        {
            var reach = new Reach(machine, pinned);
            reach.AddFact(machine.Types.Compilation.Options.CheckOverflow ? "checked" : "unchecked");
            reach.Add(method);
            reach.AddData(WorkflowShape.InputOf(method).Select(parameter => parameter.Type));
            options.AddFact(string.Join(",", WorkflowShape.ContinuedBy(method).Prepend(method.Name)));
            yield return reach.ToPart(CodePart.WorkflowPrefix + method.Name, libraries);
        }

        foreach (StepShape step in steps)
        {
            options.AddFact($"{step.Name} {GeneratedNames.Number(step.Shape)} {step.IsCompensation}");
        }

        yield return options.ToPart("the workflow's options", libraries);
    }
}
