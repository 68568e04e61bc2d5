using System.Globalization;
using System.Text.Json;

namespace Dike.Cli.Slots;

/// <summary>Does what <c>skip</c>, <c>retry</c> and <c>go-on</c> were asked for, as a client of the cluster.</summary>
/// <param name="terminal">The streams.</param>
/// <param name="options">What was asked for.</param>
internal sealed class SlotJob(Terminal terminal, SlotOptions options)
{
    private string? _holds;

    /// <summary>Says what the slot holds, or what may be lost, before it gives the order, and waits until it is carried out.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    /// <exception cref="UsageException">The address is none.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            DikeClient client = await DikeClient.ConnectAsync(options.Nodes, options.Client, cancellationToken);
            await using (client)
            {
                return await (options.Order switch
                {
                    SlotOrderKind.Skip => SkipAsync(client.Admin, options.Slot!.Value, cancellationToken),
                    SlotOrderKind.Retry => RetryAsync(client.Admin, options.Slot!.Value, cancellationToken),
                    SlotOrderKind.GoOn => GoOnAsync(client.Admin, cancellationToken),
                });
            }
        }
        catch (DikeConfigurationException error)
        {
            throw new UsageException(error.Message, error);
        }
        catch (CommandRejectedException error)
        {
            return await FailAsync(error.RejectionMessage ?? error.Message);
        }
        catch (DikeException error)
        {
            return await FailAsync(error.Message);
        }
        catch (DikeCanceledException)
        {
            return await FailAsync("Interrupted: what was ordered may still be done.");
        }
    }

    private async Task<int> SkipAsync(IDikeAdmin admin, long slot, CancellationToken cancellationToken)
    {
        _holds = await admin.DescribeSlotAsync(options.Group, slot, cancellationToken);
        if (!options.Json)
        {
            await terminal.Output.WriteLineAsync($"{Place()}: {_holds}");
        }

        await admin.SkipAsync(options.Group, slot, cancellationToken);
        await TellAsync("Skipped: it counts as rejected on all replicas.", new SlotDocument(options.Group, options.Slot, _holds, IsDone: true, null, null));
        return ExitCode.Done;
    }

    private async Task<int> RetryAsync(IDikeAdmin admin, long slot, CancellationToken cancellationToken)
    {
        string node = await admin.RetryAsync(options.Group, slot, cancellationToken);
        await TellAsync($"{Place()}: node '{node}' tries it again.", new SlotDocument(options.Group, options.Slot, null, IsDone: true, node, null));
        return ExitCode.Done;
    }

    private async Task<int> GoOnAsync(IDikeAdmin admin, CancellationToken cancellationToken)
    {
        _holds = await admin.AssessLossAsync(options.Group, cancellationToken);
        if (options.Slot is not { } last)
        {
            await TellAsync($"{_holds}\nNothing was changed.", new SlotDocument(options.Group, null, _holds, IsDone: false, null, null));
            return ExitCode.Done;
        }

        if (!options.Json)
        {
            await terminal.Output.WriteLineAsync(_holds);
        }

        string outcome = await admin.GoOnAsync(options.Group, last, cancellationToken);
        await TellAsync(outcome, new SlotDocument(options.Group, last, _holds, IsDone: true, null, null));
        return ExitCode.Done;
    }

    private async Task<int> FailAsync(string reason)
    {
        if (options.Json)
        {
            await TellAsync("", new SlotDocument(options.Group, options.Slot, _holds, IsDone: false, null, reason));
        }
        else
        {
            await terminal.Error.WriteLineAsync(reason);
        }

        return ExitCode.Failed;
    }

    private Task TellAsync(string text, SlotDocument document) =>
        terminal.Output.WriteLineAsync(options.Json ? JsonSerializer.Serialize(document, ReportJson.Readable.SlotDocument) : text);

    private string Place() => string.Create(CultureInfo.InvariantCulture, $"Slot {options.Slot} of group {options.Group}");
}
