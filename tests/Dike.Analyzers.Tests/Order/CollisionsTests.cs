using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Order;

/// <summary>Of several items that write one entry of a table, the first or the last wins.</summary>
public sealed class CollisionsTests
{
    private const string State = """
        public sealed record Player(int Id, string Name, string Team, int Score);
        public sealed class Team { public string? Captain; public int Points; }
        readonly Dictionary<string, string> teamOf = [];
        readonly Dictionary<string, string> inverse = [];
        readonly Dictionary<string, Player> players = [];
        readonly Dictionary<int, Player> byId = [];
        readonly Dictionary<string, Team> teams = [];
        readonly Dictionary<string, double> shares = [];
        readonly Dictionary<string, HashSet<string>> members = [];
        void Put(string at, string text) => inverse[at] = text;

        """;

    [SampledTheory]
    [InlineData("foreach (var (player, team) in teamOf) [|inverse[team] = player|];")]
    [InlineData("foreach (string player in teamOf.Keys) [|inverse[teamOf[player]] = player|];")]
    [InlineData("foreach (var pair in teamOf) { string team = pair.Value, who = pair.Key; [|inverse[team] = who|]; }")]
    [InlineData("foreach (var pair in teamOf) [|inverse.TryAdd(pair.Value, pair.Key)|];")]
    [InlineData("foreach (var pair in teamOf) if (!inverse.ContainsKey(pair.Value)) [|inverse.Add(pair.Value, pair.Key)|];")]
    [InlineData("foreach (var pair in teamOf) [|Put(pair.Value, pair.Key)|];")]
    [InlineData("teamOf.ToList().ForEach(pair => [|inverse[pair.Value] = pair.Key|]);")]
    [InlineData("foreach (string tag in tags) [|inverse[tag.ToUpperInvariant()] = tag|];")]
    [InlineData("foreach (Player p in players.Values) [|teams[p.Team].Captain = p.Name|];")]
    [InlineData("foreach (Player p in players.Values) { Team team = teams[p.Team]; [|team.Captain ??= p.Name|]; }")]
    [InlineData("foreach (Player p in players.Values) [|shares[p.Team] += p.Score / 3.0|];")]
    [InlineData("foreach (Player p in players.Values) [|inverse[p.Team] = inverse.GetValueOrDefault(p.Team) + p.Name|];")]
    [InlineData("foreach (Player p in byId.Values) if (p.Score > players[p.Team].Score) [|players[p.Team] = p|];")]
    [InlineData("foreach (var (player, team) in teamOf) [|stock[player] = stock[team] + 1|];")]
    [InlineData("count = [|players.Values.OrderBy(p => p.Name, StringComparer.Ordinal).First()|].Id;")]
    [InlineData("Func<IEnumerable<string>, string> pick = all => all.First(); name = [|pick(tags)|];")]
    [InlineData("var local = new Dictionary<string, string>(); foreach (var pair in teamOf) [|local[pair.Value] = pair.Key|]; name = local[name];")]
    [InlineData("foreach (var pair in teamOf) [|inverse[pair.Value] = pair.Key|];")]
    [InlineData("foreach (var pair in teamOf) [|inverse.TryAdd($\"{name}:{pair.Key}\", pair.Value)|];")]
    [InlineData("foreach (Player p in players.Values) [|byId[p.Id] = p|];")]
    [InlineData("foreach (Player p in players.Values) { teams[p.Team].Points += p.Score; teams[p.Team].Captain = null; [|stock[p.Team] = p.Team.Length|]; }")]
    [InlineData("foreach (Player p in players.Values) [|stock[p.Team] = stock.TryGetValue(p.Team, out int sum) ? sum + p.Score : p.Score|];")]
    [InlineData("foreach (Player p in players.Values) { if (stock.ContainsKey(p.Team)) [|stock[p.Team] += p.Score|]; else stock[p.Team] = p.Score; }")]
    [InlineData("foreach (Player p in players.Values) if (!stock.TryGetValue(p.Team, out int best) || p.Score > best) [|stock[p.Team] = p.Score|];")]
    [InlineData("foreach (var (player, team) in teamOf) { if (!members.TryGetValue(team, out var all)) [|members[team] = all = []|]; all.Add(player); }")]
    [InlineData("count = [|players.Values.OrderBy(p => p.Name, StringComparer.Ordinal).ThenBy(p => p.Id).First()|].Score;")]
    [InlineData("foreach (var (key, team) in teams) foreach (var (tag, left) in stock) [|inverse[$\"{key}/{tag}\"] = team.Captain + left|];")]
    [InlineData("var keys = stock.Keys.ToList(); for (int i = 0; i < keys.Count; i++) stock[[|keys[i]|]] = teamOf[keys[i]].Length;")]
    [InlineData("foreach (var same in players.Values.GroupBy(p => p.Team)) [|stock[same.Key] = same.Sum(p => p.Score)|];")]
    public Task Loop_WhoseFirstOrLastItemMayWin_IsAnError(string body) => Shop.FlagsAsync("DIKE0005", Command(body));

    [SampledTheory]
    [InlineData("foreach (var (player, team) in teamOf) inverse[player] = team;")]
    [InlineData("foreach (var pair in teamOf) Put(pair.Key, pair.Value);")]
    [InlineData("foreach (var pair in teamOf) inverse.Add(pair.Value, pair.Key);")]
    [InlineData("foreach (var pair in teamOf.OrderBy(one => one.Key, StringComparer.Ordinal)) inverse[pair.Value] = pair.Key;")]
    [InlineData("foreach (string player in teamOf.Keys.ToList()) teamOf[player] = teamOf[player].ToUpperInvariant();")]
    [InlineData("foreach (var pair in stock.Where(one => one.Value > 0).ToList()) stock[pair.Key] = pair.Value - 1;")]
    [InlineData("foreach (string player in teamOf.Where(one => one.Value == name).Select(one => one.Key).ToList()) teamOf.Remove(player);")]
    [InlineData("foreach (Player p in players.Values) stock[p.Team] = stock.GetValueOrDefault(p.Team) + p.Score;")]
    [InlineData("foreach (Player p in players.Values) shares[p.Team] = Math.Max(shares.GetValueOrDefault(p.Team), p.Score);")]
    [InlineData("foreach (var (key, team) in teams) { team.Points = stock[key]; tags.Add(key); }")]
    [InlineData("foreach (var (key, p) in players.ToList()) players[key] = p with { Score = 0 };")]
    [InlineData("foreach (var one in stock.Select(pair => new { pair.Key, Half = pair.Value / 2 }).ToList()) stock[one.Key] = one.Half;")]
    [InlineData("foreach (var pair in teamOf) inverse[pair.Key] = pair.Value;")]
    public Task Loop_ThatIsTheSameInAnyOrder_IsQuiet(string body) => Shop.IsQuietAsync(Command(body));

    [Theory]
    [InlineData("players[who] = new Player(1, who, name, 0);")]
    [InlineData("var made = new Player(1, who, name, 0); players.Add(made.Name, made);")]
    public Task Member_ThatRepeatsTheKey_IsNotProvenUnique(string store) => Shop.FlagsAsync(
        "DIKE0005",
        Command("foreach (Player p in players.Values) [|stock[p.Name] = p.Id|];")
        + $"[Command] public void Join(string who) {{ {store} }}");

    private static string Command(string body) => $"{State}[Command] public void A() {{ {body} }}";
}
