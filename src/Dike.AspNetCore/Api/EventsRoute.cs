using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Dike.AspNetCore.Errors;
using Dike.AspNetCore.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Dike.AspNetCore.Api;

/// <summary>The events of a key.</summary>
internal sealed class EventsRoute : ApiRoute
{
    public EventsRoute(ApiMachine machine)
        : base(machine, HttpMethods.Get, machine.KeySegment + "/events")
    {
        machine.Require(!machine.Contract.Events.IsEmpty, "it has no events. Declare them with [Publishes<T>], or remove ExposeEvents");
        foreach (EventContract type in machine.Contract.Events)
        {
            Types[type.Name] = machine.Checked(machine.Output, type.Name, () => machine.Output.Of(new JsonPlace(type.Type, [])))!;
        }
    }

    public OrderedDictionary<string, JsonTypeInfo> Types { get; } = [];

    public override bool Streams(HttpRequest request) => true;

    protected override Task AnswerAsync(HttpContext http)
    {
        UrlArguments.Read(http.Request, null, [PageRoute.Cursor]);
        string? cursor = UrlArguments.One(http.Request, PageRoute.Cursor);
        var stream = new DikeStreamResult { ShownKey = (string?)http.GetRouteValue(RouteKey.Name) };
        return stream.Events(Machine.Feed(Machine.KeyOf(http)), cursor, null, (one, _) => Render(one)).ExecuteAsync(http);
    }

    private JsonNode? Render(DikeEvent one)
    {
        try
        {
            return ResultJson.ToNode(one.Data, Types[one.Type]);
        }
        catch (Exception error)
        {
            throw new AppCodeException(null, Outcome.NotApplied, error);
        }
    }
}
