using System.Text.Json;
using Dike.Client;
using Dike.Compatibility;
using Dike.Inspection;
using Dike.Json;
using Dike.Migration;
using Dike.Workflows;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Dike.AspNetCore.Dashboard;

/// <summary>What the signed-in operator may do with an instance as it stands.</summary>
internal sealed record ActionsView(bool Retry, bool Cancel, SignalView[] Signals);

/// <summary>A type of signal, and its members as a hint for its JSON.</summary>
internal sealed record SignalView(string Name, string Hint);

/// <summary>The body of a request for an action. A signal's value is JSON in a string, because JavaScript would round large numbers.</summary>
internal sealed record ActionRequest(string? Action, string? Ring, string? Key, string? Signal, string? Value);

/// <summary>Retries, cancels and signals instances, if the host's <see cref="ActionPolicy"/> lets the operator.</summary>
internal sealed class WorkflowActions(IDikeClient client, ILogger logger)
{
    private const string Retry = "retry", Cancel = "cancel", Signal = "signal";
    private const int MaxBodyBytes = 256 << 10;

    /// <summary>The page waits for 30 s, and must hear whether the command was applied.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    /// <returns>Null if the buttons are off, or the key has no instance that could take an action.</returns>
    public static async Task<ActionsView?> OfferAsync(HttpContext http, KeyReport report)
    {
        if (ActionPolicy.Of(http) is not { } policy
            || report is not { Workflow.Phase: (WorkflowPhase.Running or WorkflowPhase.Failed) and var phase, State.Sheet: { } sheet })
        {
            return null;
        }

        IEnumerable<SignalView> signals =
            from line in GeneratedMembers.SignalsOf(sheet)
            let members = LayoutReader.For(sheet).Arguments(line).Members[0].Layout.Members.Select(one => $"\"{one.Name}\": {one.Layout.Type}")
            select new SignalView(line.Name[GeneratedCommands.SignalPrefix.Length..], $"{{{string.Join(", ", members)}}}");
        return new ActionsView(
            phase == WorkflowPhase.Failed && await AllowsAsync(Retry).ConfigureAwait(false),
            await AllowsAsync(Cancel).ConfigureAwait(false),
            await AllowsAsync(Signal).ConfigureAwait(false) ? [.. signals] : []);

        Task<bool> AllowsAsync(string action) => policy.AllowsAsync(http, new DikeWorkflowAction(action, report.Ring, report.Key));
    }

    /// <returns>An answer with an error if the action is forbidden.</returns>
    /// <exception cref="DikeException">The request is invalid, or the command has not succeeded.</exception>
    public async Task<Browsed> RunAsync(HttpContext http)
    {
        if (ActionPolicy.Of(http) is not { } policy)
        {
            return new Browsed(Error: "The dashboard is read-only. The app can turn its buttons on with AllowDikeWorkflowActions.");
        }

        if (!ActionPolicy.IsFromOwnPage(http.Request))
        {
            return new Browsed(Error: "Nothing was sent, because the request does not come from the dashboard's own page.");
        }

        ActionRequest request = await ReadAsync(http).ConfigureAwait(false);
        RingRoute ring = await new Inspector(client.Admin, http.RequestAborted).FindRingAsync(request.Ring!).ConfigureAwait(false);
        if (!await policy.AllowsAsync(http, new DikeWorkflowAction(request.Action!, ring.Name, request.Key!)).ConfigureAwait(false))
        {
            return new Browsed(Error: $"Nothing was sent, because the app's policy does not let you {request.Action} this workflow.");
        }

        if (ToolChannel.Of(client.Admin).Contract(ring.Machine) is not { } schema || !GeneratedMembers.HasWorkflow(schema.Sheet))
        {
            throw Invalid($"{ring.Machine} has no workflow.");
        }

        (ContractLine command, byte[] arguments) = Encode(request, schema);
        KeyChannel channel = PublishedCalls.Open(client, schema.Sheet, request.Key!, new DikeCallOptions { Ring = ring.Name, Timeout = Deadline });
        string user = PlainText.Escape(http.User.Identity?.Name ?? "An operator without a name");
        string key = PlainText.Escape(request.Key!);
        WebLog.WorkflowAction(logger, user, command.Name, ring.Name, key);
        await channel.CallAsync(PublishedCalls.ContractOf(command), arguments, PublishedCalls.WriteRaw, http.RequestAborted).ConfigureAwait(false);
        return new Browsed();
    }

    private static DikeConfigurationException Invalid(string problem) => new($"{problem} Nothing was sent.", CommandId.None);

    private static async Task<ActionRequest> ReadAsync(HttpContext http)
    {
        byte[] body = new byte[MaxBodyBytes + 1];
        Stream stream = http.Request.Body;
        int length = await stream.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, http.RequestAborted).ConfigureAwait(false);
        if (length > MaxBodyBytes)
        {
            throw Invalid("The request takes more than 256 KiB.");
        }

        try
        {
            if (JsonSerializer.Deserialize(body.AsSpan(0, length), DashboardJson.Default.ActionRequest)
                is { Action: Retry or Cancel or Signal, Ring: not null, Key: not null } request)
            {
                Inspector.RequireKey(request.Key);
                return request;
            }
        }
        catch (JsonException)
        {
            throw Invalid("The request is not JSON.");
        }

        throw Invalid("The request needs a ring, a key, and the action retry, cancel or signal.");
    }

    /// <summary>A retry continues at the failed step, and a cancel compensates. The riskier modes are left to the tool.</summary>
    private static (ContractLine Command, byte[] Arguments) Encode(ActionRequest request, MachineSchema schema)
    {
        string signalCommand = GeneratedCommands.SignalPrefix + request.Signal;
        (ContractLine? command, string json) = request.Action switch
        {
            Retry => (schema.Sheet.Find(LineKind.Command, GeneratedCommands.Retry), "false"),
            Cancel => (schema.Sheet.Find(LineKind.Command, GeneratedCommands.Cancel), $"\"{nameof(WorkflowCancelMode.Wait)}\""),
            _ => (GeneratedMembers.SignalsOf(schema.Sheet).FirstOrDefault(line => line.Name == signalCommand), request.Value ?? ""),
        };
        if (command is null)
        {
            throw Invalid($"{schema.Sheet.Machine} awaits no such signal.");
        }

        Layout arguments = new LayoutReader(schema, schema).Arguments(command);
        var guard = new ArgumentGuard(schema, arguments, WaivedChecks.None);
        if (guard.Refusal is { } refusal)
        {
            throw Invalid($"{refusal} Send the signal from your app, or with dike call and {guard.Waivers}.");
        }

        byte[] bytes = Write(arguments.Members[0], json, schema);
        if (guard.Check(bytes) is [_, ..] faults)
        {
            throw Invalid(string.Join(' ', faults.Select(fault => $"{fault.Place}: {fault.Message}")));
        }

        return (command, bytes);
    }

    private static byte[] Write(LayoutMember parameter, string json, MachineSchema schema)
    {
        try
        {
            return ArgumentWriter.At(parameter.Name, () =>
                JsonElement.Parse(json, new() { AllowDuplicateProperties = false }) is { ValueKind: not JsonValueKind.Null } value
                    ? new ArgumentWriter(schema).Encode(parameter.Layout, value, parameter.Name)
                    : throw new FormatException("a signal cannot be null."));
        }
        catch (InvalidArgumentException error)
        {
            throw Invalid(error.Message);
        }
    }
}
