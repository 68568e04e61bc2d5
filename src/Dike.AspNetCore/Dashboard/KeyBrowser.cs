using System.Text.Json;
using Dike.Client;
using Dike.Inspection;
using Dike.Workflows;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Dashboard;

/// <summary>Answers the page's requests for keys, state and stuck work, if this app shows data.</summary>
internal sealed class KeyBrowser(IDikeClient client, bool showsData, WorkflowActions actions)
{
    private const int PageKeys = 50;
    private const int NamedNodes = 3;

    /// <summary>For each step of a report. The page must learn which part is missing before it gives up on the whole.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(8);

    private IDikeAdmin Admin => (client.Admin as AdminClient)?.WithTimeout(Deadline) ?? client.Admin;

    public Task<byte[]> KeysAsync(HttpContext http) => AnswerAsync(http, async query =>
    {
        var inspector = new Inspector(Admin, http.RequestAborted);
        if (query.ContainsKey("index"))
        {
            return await LookUpAsync(inspector, query).ConfigureAwait(false);
        }

        var range = new KeyRange($"{query["prefix"]}", $"{query["after"]}", PageKeys);
        (List<string> keys, bool hasMore) = await inspector.ListKeysAsync($"{query["ring"]}", range).ConfigureAwait(false);
        return new Browsed(keys, hasMore);
    });

    public Task<byte[]> StateAsync(HttpContext http) => AnswerAsync(http, async query => new Browsed(
        State: await new Inspector(client.Admin, http.RequestAborted).ReadStateAsync($"{query["ring"]}", $"{query["key"]}").ConfigureAwait(false)));

    public Task<byte[]> KeyAsync(HttpContext http) => AnswerAsync(http, async query =>
    {
        RoutingTable table = await Admin.GetCompleteRoutesAsync(ring: null, http.RequestAborted).ConfigureAwait(false);
        var reader = new KeyReader(Admin, RepairsAt(table.Nodes), http.RequestAborted);
        KeyReport report = await reader.ReadAsync($"{query["ring"]}", $"{query["key"]}").ConfigureAwait(false);
        ActionsView? offered = await WorkflowActions.OfferAsync(http, report).ConfigureAwait(false);
        return new Browsed { Report = report, Fields = report.State?.Split(), Actions = offered };
    });

    public Task<byte[]> ActAsync(HttpContext http) => AnswerAsync(http, _ => actions.RunAsync(http));

    public Task<byte[]> WorkflowsAsync(HttpContext http) => AnswerAsync(http, async query =>
    {
        // Nodes answer these look-ups for any client, so their consent to show data is checked here.
        ActivityReading activity = await ActivityReading.TakeAsync(client, showsData).ConfigureAwait(false);
        if (ApplicationView.Of(activity, [], showsData).Hidden is { } hidden)
        {
            return new Browsed(Error: hidden);
        }

        RingRoute ring = await new Inspector(Admin, http.RequestAborted).FindRingAsync($"{query["ring"]}").ConfigureAwait(false);
        if (activity.SheetOf(ring.Machine) is not { } sheet || !GeneratedMembers.HasWorkflow(sheet))
        {
            throw new DikeConfigurationException($"{ring.Machine} has no workflow.", CommandId.None);
        }

        KeyChannel channel = PublishedCalls.Open(client, sheet, "*", new DikeCallOptions { Ring = ring.Name, Timeout = Deadline });
        var listing = new WorkflowListing(channel, sheet, http.RequestAborted);
        return new Browsed { Workflows = await ListAsync(listing, query).ConfigureAwait(false) };
    });

    public Task<byte[]> StuckAsync(HttpContext http) => AnswerAsync(http, async _ =>
    {
        // Nodes list their outboxes for any admin, so their consent to show data is checked here.
        ActivityReading activity = await ActivityReading.TakeAsync(client, showsData).ConfigureAwait(false);
        var application = ApplicationView.Of(activity, [], showsData);
        NodeRoute[] running = [.. activity.Table.Nodes.ExceptBy(application.Silent, node => node.Name)];
        if (application.Hidden is not null)
        {
            return new Browsed(Error: application.Hidden);
        }

        return running.Length == 0
            ? throw new DikeUnavailableException("Stuck work cannot be listed, because no node answers.", CommandId.None)
            : new Browsed { Stuck = await StuckWork.ReadAsync(Admin, RepairsAt(running), http.RequestAborted).ConfigureAwait(false) };
    });

    private static RepairCommands RepairsAt(IEnumerable<NodeRoute> nodes) =>
        new(["--node", string.Join(',', nodes.Select(node => node.Address).Where(address => address.Length > 0).Take(NamedNodes))]);

    private static async Task<Browsed> LookUpAsync(Inspector inspector, IQueryCollection query)
    {
        try
        {
            IndexScan<string> lookup = await inspector.LookUpAsync($"{query["ring"]}", $"{query["index"]}", QueryOf).ConfigureAwait(false);
            DikeKeyPage<string> page = await lookup.ReadPageAsync(PageKeys, query["cursor"], CancellationToken.None).ConfigureAwait(false);
            return new Browsed([.. page.Items], page.NextCursor is not null) { Cursor = page.NextCursor };
        }
        catch (ArgumentException error)
        {
            throw new DikeConfigurationException(error.Message, CommandId.None);
        }

        IndexQuery QueryOf(IndexDefinition index) =>
            IndexQuery.Parse(index, query["equal"], query["from"], query["before"], query.ContainsKey("descending"));
    }

    private static async Task<WorkflowsView> ListAsync(WorkflowListing listing, IQueryCollection query)
    {
        if (!Enum.TryParse(query["phase"], out WorkflowPhase phase) || !Enum.IsDefined(phase))
        {
            throw new DikeConfigurationException($"The phase is one of: {string.Join(", ", Enum.GetNames<WorkflowPhase>())}.", CommandId.None);
        }

        try
        {
            string? cursor = query["cursor"];
            DikeKeyPage<ListedWorkflow> page = await listing.ReadPageAsync(phase, PageKeys, cursor).ConfigureAwait(false);
            return new([.. page.Items], page.NextCursor, cursor is null ? await listing.CountAsync().ConfigureAwait(false) : null);
        }
        catch (ArgumentException error)
        {
            throw new DikeConfigurationException(error.Message, CommandId.None);
        }
    }

    private static byte[] Write(HttpContext http, int status, Browsed answer)
    {
        http.Response.StatusCode = status;
        return JsonSerializer.SerializeToUtf8Bytes(answer, DashboardJson.Default.Browsed);
    }

    private async Task<byte[]> AnswerAsync(HttpContext http, Func<IQueryCollection, Task<Browsed>> read)
    {
        if (!showsData)
        {
            return Write(http, StatusCodes.Status403Forbidden, new Browsed(Error: ApplicationView.HiddenHere));
        }

        try
        {
            Browsed answer = await read(http.Request.Query).ConfigureAwait(false);
            return Write(http, answer.Error is null ? StatusCodes.Status200OK : StatusCodes.Status403Forbidden, answer);
        }
        catch (DikeException error)
        {
            int status = error switch
            {
                DikeAccessDeniedException => StatusCodes.Status403Forbidden,
                DikeConfigurationException or CommandRejectedException => StatusCodes.Status400BadRequest,
                _ => StatusCodes.Status503ServiceUnavailable,
            };
            return Write(http, status, new Browsed(Error: error.Message));
        }
    }
}
