using System.Text.Json;
using Dike.Cli.Contracts;
using static System.FormattableString;

namespace Dike.Cli.Workflows;

/// <summary>Says which retired methods and patches of a build no instance of a ring needs.</summary>
internal sealed class UnusedCodeJob(Terminal terminal, bool json)
{
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(WorkflowRing ring, string assembly)
    {
        if (BuiltMachine.AllIn(assembly, ContractSource.Read(assembly)).GetValueOrDefault(ring.Machine) is not { Workflows: [_, ..] methods })
        {
            throw new UsageException($"'{assembly}' has no workflow {ring.Machine}. Name the .dll with that class, from the running build.");
        }

        var code = new UnusedCode(methods);
        await foreach (WorkflowRow row in ring.ScanAsync())
        {
            code.Add(row.Key, row.Status);
        }

        terminal.WriteReport(json, JsonSerializer.Serialize(code.Uses, WorkflowJson.Readable.CodeUseArray), LinesOf(code, ring.Machine));
        return ExitCode.Done;
    }

    private static IEnumerable<string> LinesOf(UnusedCode code, string machine)
    {
        if (code.Uses is [])
        {
            yield return $"{machine} has no retired method and no patch.";
            yield break;
        }

        foreach (CodeUse use in code.Uses)
        {
            string subject = use.Kind == UnusedCode.Patch ? $"The patch \"{use.Name}\"" : $"The retired {use.Name}";
            yield return use.Instances == 0
                ? $"{subject} can go."
                : Invariant($"{subject} must stay. Instances that need it: {use.Instances:N0}, such as '{use.Example}'.");
        }

        if (code.Unknown > 0)
        {
            yield return Invariant($"Instances on code that this build does not have: {code.Unknown:N0}. Each counts in every line.");
        }
    }
}
