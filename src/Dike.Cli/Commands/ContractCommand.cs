using System.CommandLine;
using Dike.Cli.Contracts;

namespace Dike.Cli.Commands;

/// <summary><c>contract show</c> and <c>contract diff</c>. This file is their options and help; the work is <see cref="ContractJob"/>.</summary>
internal sealed class ContractCommand : ICliVerb
{
    private const string Sources = "A built assembly, the directory of a project with contract files, or one such file.";

    /// <summary>The verb.</summary>
    /// <param name="terminal">The streams.</param>
    public ContractCommand(Terminal terminal)
    {
        var path = new Argument<string>("PATH") { Description = Sources };
        var older = new Argument<string>("OLD") { Description = Sources };
        var newer = new Argument<string?>("NEW") { Description = "The same. Without it OLD is a directory, whose unshipped changes are shown.", Arity = ArgumentArity.ZeroOrOne };
        var json = new Option<bool>("--json") { Description = "Writes everything as one JSON document." };
        var deploy = new Option<bool>("--deploy") { Description = "Exits with 1 only if nodes may refuse, or lose data. Needs two assemblies." };
        var yes = new Option<bool>("--yes") { Description = "With --deploy, accepts the forecast's warnings." };
        var show = new Command("show", "Prints the contracts of all machines, as lines of a contract file.") { path, json };
        var diff = new Command(
            "diff", "Prints every change, and for assemblies what a deploy does.")
        {
            older, newer, json, deploy, yes,
        };
        show.SetAction(parsed => new ContractJob(terminal, parsed.GetValue(json)).Show(parsed.GetRequiredValue(path)));
        diff.SetAction(parsed => new ContractJob(terminal, parsed.GetValue(json))
            .Diff(parsed.GetRequiredValue(older), parsed.GetValue(newer), parsed.GetValue(deploy), parsed.GetValue(yes)));
        Command = new Command("contract", "Shows the machines' methods and stored types, and compares two builds.") { show, diff };
    }

    public Command Command { get; }
}
