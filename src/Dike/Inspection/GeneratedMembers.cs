using System.Text.Json.Nodes;
using Dike.Compatibility;
using Dike.Workflows;

namespace Dike.Inspection;

/// <summary>Tells the fields and methods that the generator adds to a machine from the user's own, by the machine's contract.</summary>
internal static class GeneratedMembers
{
    public const string InputPrefix = "_input_", ResultField = "_result", SignalPrefix = "WorkflowSignal";

    private const string Workflow = "Workflow", SignalField = "_signal_";

    private static readonly string[] Controls =
        ["Start", "Run", "Cancel", "Retry", "Timer", "Notify", "Discarded", "Failed", "Status", "Steps", "Result"];

    public static bool HasWorkflow(ContractSheet? sheet) => sheet?.Find(LineKind.Command, WorkflowCatalog.Marker) is not null;

    /// <summary>The field that has the values of a step or signal, such as <c>effect Charge</c>.</summary>
    public static string FieldOf(string step) => "_" + string.Concat(step.Select(letter => char.IsLetterOrDigit(letter) ? letter : '_'));

    public static bool IsMethod(ContractSheet? sheet, string name)
    {
        if (!HasWorkflow(sheet) || !name.StartsWith(Workflow, StringComparison.Ordinal))
        {
            return name == "DikeExpire";
        }

        return name.StartsWith(Workflow + "_", StringComparison.Ordinal)
            || name.StartsWith(SignalPrefix, StringComparison.Ordinal)
            || Controls.Contains(name[Workflow.Length..]);
    }

    /// <summary>Whether a field of a machine with a workflow is generated. Each but an input has a method that goes with it.</summary>
    public static bool IsField(ContractSheet sheet, string name, JsonNode? value)
    {
        if (name.StartsWith(InputPrefix, StringComparison.Ordinal))
        {
            return value is JsonArray { Count: <= 1 };
        }

        string method = name switch
        {
            WorkflowIndex.Member => WorkflowCatalog.Marker,
            ResultField => Workflow + "Result",
            _ when name.StartsWith(SignalField, StringComparison.Ordinal) => SignalPrefix + name[SignalField.Length..],
            _ => Workflow + name,
        };
        return name.StartsWith('_') && sheet.Find(LineKind.Command, method) is not null;
    }
}
