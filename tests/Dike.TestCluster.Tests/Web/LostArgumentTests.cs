using System.Text.Json;
using System.Text.Json.Serialization;
using Dike.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

/// <summary>What a caller sends arrives whole, or is refused.</summary>
public sealed class LostArgumentTests
{
    [Fact]
    public async Task MemberThatOnlyCSharpCanFill_IsRefusedAtTheStart()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Account>(nodes: 1);
        (string Expected, string Method)[] cases =
        [
            ("GetOnly, which would lose .*'items'", "TakeGetOnly"), ("'counts'", "TakeField"), ("'lines'", "TakeView"),
            ("'names'", "TakePrivate"), ("'inner'", "TakeNested"), ("started", "TakeFilled"),
        ];

        await Assert.AllAsync(cases, async one => Assert.Matches(
            one.Expected, await AccessTests.TryStartAsync(cluster, web => web.MapDike<Intake>("", api => api.Expose(one.Method)).AllowAnonymous())));
    }

    [Fact]
    public async Task PopulatedMember_IsFilled()
    {
        await using PurseApp app = await StartAsync(new JsonStringEnumConverter<DayOfWeek>());

        Assert.Equal("200 2", await app.SendAsync("/a/take-filled", "{'value':{'items':['a','b']}}"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task StringEnumConverter_ChoosesTheNames_AndTheChecksStay(bool takesNumbers)
    {
        await using PurseApp app = await StartAsync(new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower, takesNumbers));

        Assert.Equal("200 'very-high'", await app.SendAsync("/a/rank", "{'urgency':'very-high'}"));
        Assert.Equal("200 'medium'", await app.SendAsync("/a/rank", "{'urgency':'Normal'}"));
        Assert.Matches(takesNumbers ? "^200 'medium'" : "^400 ", await app.SendAsync("/a/rank", "{'urgency':1}"));
        foreach (string wrong in (string[])["99", "'99'", "'medium, very-high'"])
        {
            Assert.Matches("^400 .*low, medium, very-high", await app.SendAsync("/a/rank", $"{{'urgency':{wrong}}}"));
            Assert.Matches("^400 ", await app.SendAsync("/a/rank-all", $"{{'all':[null,{wrong}]}}"));
            Assert.Matches("^400 ", await app.SendAsync($"/a/shown?urgency={wrong.Trim('\'')}"));
        }
    }

    [Fact]
    public async Task StringEnumConverter_InAnAttribute_KeepsTheChecksToo()
    {
        await using PurseApp app = await StartAsync(new JsonStringEnumConverter<DayOfWeek>());

        Assert.Equal("200 'Deep VeryHigh'", await app.SendAsync("/a/mark", "{'mark':{'depth':'Deep','urgency':'VeryHigh'}}"));
        Assert.Matches("^400 .*'place':'mark.depth'", await app.SendAsync("/a/mark", "{'mark':{'depth':9,'urgency':null}}"));
        Assert.Matches("^400 .*'place':'mark.urgency'", await app.SendAsync("/a/mark", "{'mark':{'depth':'Deep','urgency':9}}"));
    }

    private static Task<PurseApp> StartAsync(JsonConverter converter) => JarApp.StartAsync(
        web => web.MapDike<Intake>("", api => api.Expose("TakeFilled", "Rank", "RankAll", "Shown", "Mark")).AllowAnonymous(),
        services => services.ConfigureHttpJsonOptions(json => json.SerializerOptions.Converters.Add(converter)),
        options => options.AddStateMachine<Intake>());
}

[StateMachine]
internal sealed partial class Intake
{
    private int _calls;

    internal enum Urgency
    {
        Low,
        [RenamedFrom("Normal")]
        Medium,
        VeryHigh,
    }

    [JsonConverter(typeof(JsonStringEnumConverter<Depth>))]
    internal enum Depth
    {
        Shallow,
        Deep,
    }

    [Command]
    public void TakeGetOnly(GetOnly value) => _calls++;

    [Command]
    public void TakeField(List<WithField> value) => _calls++;

    [Command]
    public void TakeView(View value) => _calls++;

    [Command]
    public void TakePrivate(PrivateList value) => _calls++;

    [Command]
    public void TakeNested(Outer value) => _calls++;

    [Command]
    public int TakeFilled(Filled value) => _calls = value.Items.Count;

    [Command]
    public Urgency Rank(Urgency urgency) => urgency;

    [Command]
    public int RankAll(Urgency?[] all) => all.Length;

    [Command]
    public string Mark(Marked mark) => $"{mark.Depth} {mark.Urgency}";

    [Query]
    public int Shown(Urgency urgency) => _calls + (int)urgency;

    internal sealed record Marked(Depth Depth, [property: JsonConverter(typeof(JsonStringEnumConverter))] Urgency? Urgency);

    internal sealed class GetOnly
    {
        public List<string> Items { get; } = [];
    }

    internal sealed class WithField
    {
        public readonly Dictionary<string, int> Counts = [];
    }

    internal sealed class View
    {
        private readonly List<string> _stored = [];

        public IReadOnlyList<string> Lines => _stored;
    }

    internal sealed class PrivateList
    {
        public List<string> Names { get; private set; } = [];
    }

    internal sealed class Outer
    {
        public Filled Inner { get; } = new();
    }

    internal sealed class Filled
    {
        public string Name { get; set; } = "";

        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<string> Items { get; } = [];

        public string[] Words => Name.Split(' ');
    }
}
