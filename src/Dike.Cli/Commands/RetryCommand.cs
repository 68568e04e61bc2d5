using System.CommandLine;
using Dike.Cli.Slots;

namespace Dike.Cli.Commands;

/// <summary><c>retry</c>: has a slot that is in quarantine tried again.</summary>
/// <param name="terminal">The streams.</param>
internal sealed class RetryCommand(Terminal terminal) : ICliVerb
{
    public Command Command { get; } = SlotVerb.Make(
        terminal,
        "retry",
        "Runs a quarantined command again, on one replica per call. Use it if something else caused the crashes.",
        SlotOrderKind.Retry,
        new Argument<long?>("SLOT") { Description = "The command's place in the log, as event 2410 names it.", Arity = ArgumentArity.ExactlyOne });
}
