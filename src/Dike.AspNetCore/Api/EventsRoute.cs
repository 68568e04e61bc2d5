using System.Text.Json.Nodes;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;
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
        MachineSchema schema = machine.Contract.Schema;
        foreach (EventContract type in machine.Contract.Events)
        {
            Layout data = new LayoutReader(schema, schema).Arguments(schema.Sheet.Find(LineKind.Command, type.Method.Name)!).Members[0].Layout;
            Types[type.Name] = (type, machine.Checked(data, type.Name));
        }
    }

    public OrderedDictionary<string, (EventContract Contract, Layout Data)> Types { get; } = [];

    public override bool Streams(HttpRequest request) => true;

    protected override Task AnswerAsync(HttpContext http)
    {
        UrlArguments.Read(http.Request, null, [PageRoute.Cursor]);
        string? cursor = UrlArguments.One(http.Request, PageRoute.Cursor);
        var stream = new DikeStreamResult { ShownKey = (string?)http.GetRouteValue(RouteKey.Name) };
        return stream.Events(Machine.Feed(Machine.KeyOf(http)), cursor, null, (one, _) => Render(one)).ExecuteAsync(http);
    }

    private JsonNode? Render(DikeEvent one) => JsonRenderer.RenderForWeb(
        Types[one.Type].Data, EncodedArguments.Of(one.Data!, Types[one.Type].Contract.Encode), Machine.Errors.HidesInternals);
}
