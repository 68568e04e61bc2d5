using System.Buffers.Binary;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Dike.Cli.Calls;
using Dike.Client;
using Dike.Compatibility;
using Dike.Inspection;
using Dike.Json;
using Dike.Migration;
using Dike.Outboxes;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Cli.Workflows;

/// <summary>Calls the generated methods of a ring's workflow, by the contract that a node publishes.</summary>
internal sealed class WorkflowRing(IDikeClient client, PublishedMachine machine, CancellationToken cancellationToken)
{
    public string Name => machine.Ring;

    public string Machine => machine.Sheet.Machine;

    public WorkflowListing Listing => new(machine.Open("*"), machine.Sheet, cancellationToken);

    public static bool HasWorkflow(MachineSchema schema) => schema.Sheet.Find(LineKind.Command, GeneratedCommands.Timer) is not null;

    /// <exception cref="UsageException">There is no such ring, or it has no workflow.</exception>
    public static async Task<WorkflowRing> FindAsync(IDikeClient client, string ring, CancellationToken cancellationToken)
    {
        PublishedMachine machine = await PublishedMachine.FindAsync(client, new() { Ring = ring }, cancellationToken);
        if (!HasWorkflow(machine.Schema))
        {
            throw new UsageException($"{machine.Sheet.Machine} has no [Workflow] in this node's build. See 'dike workflows list'.");
        }

        return new WorkflowRing(client, machine, cancellationToken);
    }

    public IAsyncEnumerable<WorkflowRow> ScanAsync() => machine.Open("*").Ring
        .ReadKeysAsync<byte[], WorkflowStatus>(
            MethodOf(GeneratedCommands.StatusQuery),
            [],
            CallJob.WriteRaw,
            DecoderOf(GeneratedCommands.StatusQuery, WorkflowJson.Readable.WorkflowStatus),
            cancellationToken)
        .Select(one => new WorkflowRow(Name, one.Key, one.Result));

    public Task<WorkflowStatus> GetStatusAsync(string key) => QueryAsync(key, GeneratedCommands.StatusQuery, WorkflowJson.Readable.WorkflowStatus);

    public Task OrderAsync(string key, string command, string value)
    {
        byte[] arguments = new CallArguments(machine.Schema, TextWriter.Null).Encode(machine.Find(command), [value]);
        return machine.Open(key).CallAsync(MethodOf(command), arguments, CallJob.WriteRaw, cancellationToken);
    }

    public Task ApplyRetentionAsync(string key)
    {
        byte[] arguments = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(arguments, WorkflowCatalog.RetentionStep);
        MethodContract timer = PublishedMachine.ContractOf(machine.Sheet.Find(LineKind.Command, GeneratedCommands.Timer)!);
        return machine.Open(key).CallAsync(timer, arguments, CallJob.WriteRaw, cancellationToken);
    }

    /// <summary>The errors of attempts are not replicated, so they come from the leader's outbox.</summary>
    public async Task<WorkflowDetails> DescribeAsync(string key)
    {
        WorkflowStatus status = await GetStatusAsync(key);
        WorkflowStep[] steps = await QueryAsync(key, GeneratedCommands.StepsQuery, WorkflowJson.Readable.WorkflowStepArray);
        try
        {
            RingRoute route = (await client.Admin.GetCompleteRoutesAsync(Name, cancellationToken)).Rings.First(ring => ring.Name == Name);
            OutboxPage page = await new OutboxCalls(client.Admin, new(OutboxParts.All), cancellationToken)
                .ReadAsync(new(Name, route.PartitionOf(key)), (OutboxLists)OutboxParts.All, ListOutbox.MostItems);
            return new(Name, key, status, steps, [.. page.Entries.Where(entry => entry.Key == key)], NoteOf(page));
        }
        catch (DikeException error)
        {
            return new(Name, key, status, steps, [], $"The errors of pending calls cannot be shown. {error.Message}");
        }
    }

    private static string? NoteOf(OutboxPage page)
    {
        if (page.Totals.PausedPartitions > 0)
        {
            return "Effects are paused until 'dike outbox resume'.";
        }

        return page.Selected > page.Entries.Length ? "The outbox is too long to find all calls of this key. See 'dike outbox list'." : null;
    }

    private MethodContract MethodOf(string name) => PublishedMachine.ContractOf(machine.Find(name));

    private Task<T> QueryAsync<T>(string key, string query, JsonTypeInfo<T> type) =>
        machine.Open(key).CallAsync<byte[], T>(MethodOf(query), [], CallJob.WriteRaw, DecoderOf(query, type), cancellationToken);

    private Decode<T> DecoderOf<T>(string query, JsonTypeInfo<T> type)
    {
        Layout layout = LayoutReader.For(machine.Sheet).Result(machine.Find(query));
        return (ref reader) => JsonRenderer.RenderExactly(layout, CallJob.ReadRaw(ref reader)).Deserialize(type)!;
    }
}
