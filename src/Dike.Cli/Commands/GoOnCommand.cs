using System.CommandLine;
using Dike.Cli.Slots;

namespace Dike.Cli.Commands;

/// <summary><c>go-on</c>: has a group that waits for all of its members go on without those that are missing.</summary>
/// <param name="terminal">The streams.</param>
internal sealed class GoOnCommand(Terminal terminal) : ICliVerb
{
    public Command Command { get; } = SlotVerb.Make(
        terminal,
        "go-on",
        "Resumes a group that waits for all its members after a crash (durability Buffered or Memory). Can lose data. "
            + "Without SLOT, it only shows what would be lost.",
        SlotOrderKind.GoOn,
        new Argument<long?>("SLOT")
        {
            Description = "The last slot, as the preview prints it. If the log has changed since, nothing is done.",
            Arity = ArgumentArity.ZeroOrOne,
        },
        "what only the missing members hold is lost, answered commands included.");
}
