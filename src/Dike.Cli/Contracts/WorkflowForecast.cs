using Dike.Workflows;

namespace Dike.Cli.Contracts;

/// <summary>What nodes will say of the running instances of a workflow, by the hashes that the older build may have left them on.</summary>
internal sealed class WorkflowForecast(BuiltWorkflow[] older, BuiltWorkflow[] newer)
{
    /// <summary>The instances that no method of the newer build claims.</summary>
    public IEnumerable<string> Refusals =>
        from code in Left
        where !newer.Any(method => method.Continues(code.Pin))
        select $"refuse outside Development, if a workflow is running on {Describe(code.Pin)}: {Advise(code.Pin, code.Method)} "
            + "'dike workflows list' shows the code of each instance.";

    /// <summary>The instances that another method claims, if their steps match.</summary>
    public IEnumerable<string> Doubts =>
        from code in Left
        from method in newer.Where(one => one.Continues(code.Pin)).Take(1)
        where method.Pin != code.Method.Pin
        select $"a workflow is running on {Describe(code.Pin)}, and its recorded steps do not match {method.Name}.";

    /// <summary>The code that the newer build lacks. An instance that the older build continues stays on its code until its next step.</summary>
    private IEnumerable<(string Pin, BuiltWorkflow Method)> Left => newer.Length == 0
        ? []
        : older.SelectMany(method => method.Continued.Prepend(method.Pin), (method, pin) => (Pin: pin, Method: method))
            .DistinctBy(code => WorkflowPins.Shorten(code.Pin))
            .Where(code => !newer.Any(method => method.Pin.StartsWith(code.Pin, StringComparison.OrdinalIgnoreCase)));

    private static string Describe(string pin) => pin == WorkflowPins.Any ? "earlier code" : $"code {WorkflowPins.Shorten(pin)}";

    private string Advise(string pin, BuiltWorkflow was)
    {
        BuiltWorkflow? namesake = Array.Find(newer, method => method.Name == was.Name);
        BuiltWorkflow successor = namesake ?? Array.Find(newer, method => !method.IsRetired) ?? newer[0];
        string continues = $"continue on {successor.Name} with {WorkflowPins.AttributeFor(successor.Continued, pin)}.";
        if (pin != was.Pin)
        {
            return $"This build no longer continues it. Wait until its instances have ended, or {continues}";
        }

        if (namesake is null && was.IsRetired)
        {
            return $"This build lacks {was.Name}. Keep it until its instances have ended, or {continues}";
        }

        string libraries = was.Libraries.Length == 0 ? "" : $", which includes all code of {string.Join(", ", was.Libraries)}";
        return $"{was.Name} or something that it uses has changed{libraries}. {WorkflowPins.KeepRetired}"
            + $"If the steps are the same, {continues}";
    }
}
