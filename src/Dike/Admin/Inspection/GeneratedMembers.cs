using System.Text.Json.Nodes;
using Dike.Compatibility;

namespace Dike.Inspection;

/// <summary>Tells the fields and methods that the generator adds to a machine from the user's own, by the machine's contract.</summary>
internal static class GeneratedMembers
{
    public const string InputPrefix = "_input_", ResultField = "_result";

    private const string SignalField = GeneratedCommands.SignalField, UpdateField = GeneratedCommands.UpdateField;

    public static bool HasWorkflow(ContractSheet? sheet) => sheet?.Find(LineKind.Command, GeneratedCommands.Timer) is not null;

    /// <summary>The field that has the values of a step or signal, such as <c>effect Charge</c>.</summary>
    public static string FieldOf(string step) => "_" + string.Concat(step.Select(letter => char.IsLetterOrDigit(letter) ? letter : '_'));

    /// <summary>The commands that bring a signal, without those that may also start the instance.</summary>
    public static IEnumerable<ContractLine> SignalsOf(ContractSheet sheet) =>
        from line in sheet.Methods
        where line is { Kind: LineKind.Command, Parameters.Count: 1 }
            && line.Name.StartsWith(GeneratedCommands.SignalPrefix, StringComparison.Ordinal)
        let isStarting = line.Name.StartsWith(GeneratedCommands.SignalOrStartPrefix, StringComparison.Ordinal)
            && sheet.Find(LineKind.Command, GeneratedCommands.SignalPrefix + line.Name[GeneratedCommands.SignalOrStartPrefix.Length..]) is not null
        where !isStarting
        select line;

    public static bool IsMethod(ContractSheet? sheet, string name) =>
        name == GeneratedCommands.Expire || (HasWorkflow(sheet) && GeneratedCommands.IsOfWorkflow(name));

    /// <summary>Whether a field of a machine with a workflow is generated. Each but an input has a method that goes with it.</summary>
    public static bool IsField(ContractSheet sheet, string name, JsonNode? value)
    {
        if (name.StartsWith(InputPrefix, StringComparison.Ordinal))
        {
            // A key that can start again also keeps the arguments of its starting signals.
            return value is JsonArray values && (values.Count <= 1 || sheet.Methods.Any(line => line.Name == GeneratedCommands.OutcomeQuery));
        }

        string method = name switch
        {
            WorkflowIndex.Member or "_workflow_state" => GeneratedCommands.Timer,
            "_workflow_instance" or "_workflow_previous" or "_result_previous" => GeneratedCommands.OutcomeQuery,
            ResultField => GeneratedCommands.ResultQuery,
            _ when name.StartsWith(SignalField, StringComparison.Ordinal) => GeneratedCommands.SignalPrefix + name[SignalField.Length..],
            _ when name.StartsWith(UpdateField, StringComparison.Ordinal) => GeneratedCommands.UpdatePrefix + name[UpdateField.Length..],
            _ => GeneratedCommands.WorkflowPrefix + name,
        };
        return name.StartsWith('_') && sheet.Find(LineKind.Command, method) is not null;
    }
}
