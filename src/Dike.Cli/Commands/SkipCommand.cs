using System.CommandLine;
using Dike.Cli.Slots;

namespace Dike.Cli.Commands;

/// <summary><c>skip</c>: has a command that cannot be applied count as rejected on all replicas.</summary>
/// <param name="terminal">The streams.</param>
internal sealed class SkipCommand(Terminal terminal) : ICliVerb
{
    public Command Command { get; } = SlotVerb.Make(
        terminal,
        "skip",
        "Rejects a logged command that crashes every node that runs it, so that its partition continues. Prints the command first.",
        SlotOrderKind.Skip,
        new Argument<long?>("SLOT") { Description = "The command's place in the log, as event 2410 names it.", Arity = ArgumentArity.ExactlyOne });
}
