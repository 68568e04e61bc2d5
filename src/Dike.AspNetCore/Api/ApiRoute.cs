using Dike.AspNetCore.Errors;
using Dike.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Timeouts;

namespace Dike.AspNetCore.Api;

/// <summary>Serves one route of <c>MapDike</c>, and is in the metadata of its endpoint.</summary>
internal abstract class ApiRoute(ApiMachine machine, string verb, string pattern)
{
    public ApiMachine Machine => machine;

    public string Verb => verb;

    public string Pattern => pattern;

    /// <summary>The command or query that it calls, if any.</summary>
    public virtual ApiMethod? Method => null;

    /// <summary>All that it fills from a request.</summary>
    public IEnumerable<RequestTemplate> Templates => [machine.Key, .. Method?.Templates ?? [], .. Filters];

    /// <summary>The templates that fix members of its look-up.</summary>
    public virtual IEnumerable<RequestTemplate> Filters => [];

    /// <summary>Whether its policy can tell one key from another. The audit sets it at the start.</summary>
    public bool PolicyMayReadKey { get; set; } = true;

    /// <summary>Whether the caller chooses a key of which the authorization middleware has shown the policy nothing.</summary>
    public bool ChecksBuiltKey => PolicyMayReadKey && machine.Key.HasOnlyOtherParameters;

    /// <summary>Null unless it takes the user's id or name. The audit sets it at the start.</summary>
    public UserIds? Users { get; set; }

    /// <summary>Whether the answer to a request is a stream of server-sent events.</summary>
    public virtual bool Streams(HttpRequest request) => false;

    /// <summary>Answers errors here, so that no handler of the app can lose their outcome.</summary>
    public async Task ServeAsync(HttpContext http)
    {
        try
        {
            http.Response.Headers.CacheControl = "no-store";
            Users?.Check(http);
            if (ChecksBuiltKey)
            {
                await RequireBuiltKeyAsync(http).ConfigureAwait(false);
            }

            await AnswerAsync(http).ConfigureAwait(false);
        }
        catch (Exception error) when (http.RequestAborted.IsCancellationRequested && error is OperationCanceledException or DikeException)
        {
            if (!await TryAnswerTimeoutAsync(http, error).ConfigureAwait(false))
            {
                http.Abort();
            }
        }
        catch (Exception error)
        {
            Exception shown = error switch
            {
                InvalidArgumentException invalid => new InvalidRequestException(invalid.Place, invalid.Message, StatusOf(invalid)),
                ArgumentsTooLargeException => new InvalidRequestException(BodyArguments.Place, error.Message, StatusCodes.Status413PayloadTooLarge),
                _ => error,
            };
            if (!await machine.Errors.TryAnswerCallAsync(http, shown).ConfigureAwait(false))
            {
                throw;
            }
        }
    }

    protected static async Task WriteAsync(HttpContext http, ReadOnlyMemory<byte> json)
    {
        http.Response.ContentType = "application/json; charset=utf-8";
        http.Response.ContentLength = json.Length;
        await http.Response.BodyWriter.WriteAsync(json).ConfigureAwait(false);
    }

    protected abstract Task AnswerAsync(HttpContext http);

    /// <summary>The policy to ask about each key that the route finds, or null if its answer cannot depend on the key.</summary>
    protected async ValueTask<KeyPolicy?> KeyPolicyAsync(HttpContext http) =>
        PolicyMayReadKey ? await KeyPolicy.OfAsync(http).ConfigureAwait(false) : null;

    private int StatusOf(InvalidArgumentException error) => Filters.Any() ? machine.StatusOfMisfit(error.Place) : StatusCodes.Status400BadRequest;

    private async Task RequireBuiltKeyAsync(HttpContext http)
    {
        KeyPolicy? policy = await KeyPolicy.OfAsync(http).ConfigureAwait(false);
        if (policy is not null && !await policy.AdmitsAsync(machine.KeyOf(http)).ConfigureAwait(false))
        {
            throw new InvalidRequestException(RouteKey.Name, "The policy refuses this key.", StatusCodes.Status403Forbidden);
        }
    }

    /// <summary>The middleware for request timeouts cancels the token that otherwise says that the caller has left.</summary>
    private async Task<bool> TryAnswerTimeoutAsync(HttpContext http, Exception error)
    {
        if (http.Features.Get<IHttpRequestTimeoutFeature>()?.RequestTimeoutToken.IsCancellationRequested != true)
        {
            return false;
        }

        // Only the reading of a body or a page ends without an outcome.
        bool hasOutcome = error is DikeException or DikeCanceledException;
        Exception shown = hasOutcome ? error : new DikeCanceledException(CommandId.None, Outcome.NotApplied, default);

        // The writer of problem details would drop the body. The middleware restores the token.
        http.RequestAborted = CancellationToken.None;
        return await machine.Errors.TryAnswerCallAsync(http, shown).ConfigureAwait(false);
    }

    /// <summary>The service by which Dike.OpenApi announces itself. Another generator would describe the routes without their types.</summary>
    internal sealed class Described;
}
