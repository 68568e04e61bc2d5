using System.CommandLine;
using Dike.Cli.Calls;

namespace Dike.Cli.Commands;

/// <summary><c>call</c>: its arguments and help. The work is <see cref="CallJob"/>.</summary>
internal sealed class CallCommand : ICliVerb
{
    public const int TimeoutSeconds = 10;

    // The first nodes of 'dike dev', so that a call still works after one of them is killed.
    public const string DevNodes = "127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402";

    public CallCommand(Terminal terminal)
    {
        var ring = new Argument<string>("RING") { Description = "The ring, which by default has its machine's name." };
        var key = new Argument<string>("KEY") { Description = "The key." };
        var method = new Argument<string?>("METHOD") { Description = "A command or query. Omit it for a list.", Arity = ArgumentArity.ZeroOrOne };
        var values = new Argument<string[]>("VALUE") { Description = "Plain text, or JSON for records and lists. In order, or as name=value." };
        var stale = new Option<bool>("--stale") { Description = "Lets any replica answer a query, even without a quorum." };
        var once = new Option<string>("--idempotency-key") { HelpName = "TEXT", Description = "A repeat with this key gets the first result." };
        var json = new Option<bool>("--json") { Description = "Also writes a string or a missing result as JSON." };
        Command = new Command("call", "Calls a command or query, using the contract that the nodes publish.")
        {
            ring, key, method, values, stale, once, json,
        };
        var checks = new CheckOptions();
        checks.AddTo(Command);
        Command.Connected(terminal, TimeoutSeconds, RunAsync, DevNodes);

        Task<int> RunAsync(ParseResult parsed, IDikeClient client, CancellationToken cancellationToken)
        {
            UnknownOptions.Refuse(parsed);
            var options = new DikeCallOptions
            {
                Ring = parsed.GetRequiredValue(ring),
                IdempotencyKey = parsed.GetValue(once),
                Consistency = parsed.GetValue(stale) ? Consistency.Stale : Consistency.Linearizable,
            };
            return new CallJob(terminal, client, options, parsed.GetValue(json))
                .RunAsync(parsed.GetRequiredValue(key), parsed.GetValue(method), CallWords.Of(parsed, values), checks.Of(parsed), cancellationToken);
        }
    }

    public Command Command { get; }
}
