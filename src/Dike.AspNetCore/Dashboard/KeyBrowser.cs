using System.Text.Json;
using Dike.Client;
using Dike.Inspection;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Dashboard;

/// <summary>Answers the page's requests for keys and state, if this app shows data.</summary>
internal sealed class KeyBrowser(IDikeClient client, bool showsData)
{
    private const int PageKeys = 50;

    public Task<byte[]> KeysAsync(HttpContext http) => AnswerAsync(http, async (inspector, query) =>
    {
        var range = new KeyRange($"{query["prefix"]}", $"{query["after"]}", PageKeys);
        (List<string> keys, bool hasMore) = await inspector.ListKeysAsync($"{query["ring"]}", range).ConfigureAwait(false);
        return new Browsed(keys, hasMore);
    });

    public Task<byte[]> StateAsync(HttpContext http) => AnswerAsync(http, async (inspector, query) =>
        new Browsed(State: await inspector.ReadStateAsync($"{query["ring"]}", $"{query["key"]}").ConfigureAwait(false)));

    private static byte[] Write(HttpContext http, int status, Browsed answer)
    {
        http.Response.StatusCode = status;
        return JsonSerializer.SerializeToUtf8Bytes(answer, DashboardJson.Default.Browsed);
    }

    private async Task<byte[]> AnswerAsync(HttpContext http, Func<Inspector, IQueryCollection, Task<Browsed>> read)
    {
        if (!showsData)
        {
            return Write(http, StatusCodes.Status403Forbidden, new Browsed(Error: ApplicationView.HiddenHere));
        }

        try
        {
            Browsed answer = await read(new Inspector(client.Admin, http.RequestAborted), http.Request.Query).ConfigureAwait(false);
            return Write(http, StatusCodes.Status200OK, answer);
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
