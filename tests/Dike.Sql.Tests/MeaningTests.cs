namespace Dike.Sql.Tests;

internal enum Urgency
{
    Low = 1,
    Normal,
    High,
    Urgent,
    Utmost = Urgent,
}

internal sealed record Job(
    decimal Price, decimal Fee, uint Cents, Urgency Urgency, Rights Rights, Version Release, DateTimeOffset Placed, DateTime Booked, TimeSpan Took);

[StateMachine]
internal sealed partial class Chore
{
    private readonly List<Urgency> _earlier = [];
    private readonly Dictionary<Urgency, byte> _counts = [];
    private Job? _job;
    private decimal _share;
    private Urgency _unset;
    private Urgency _odd;
    private float _rate;
    private int _limit;

    [Command]
    public void Note(Job job)
    {
        (_job, _share, _unset, _odd, _rate, _limit) = (job, job.Price / 3, default, (Urgency)job.Cents, 0.5f, 2);
        _earlier.Add(job.Urgency);
        _counts[job.Urgency] = 20;
    }
}

/// <summary>Four chores, a to d.</summary>
public sealed class Chores : IAsyncLifetime
{
    private OneNode _node = null!;

    internal OpenSession Session { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await OneNode.StartAsync(machines => machines.AddRing<Chore>());
        DateTimeOffset late = new DateTimeOffset(2026, 3, 10, 23, 30, 0, TimeSpan.Zero).AddTicks(7);
        (DateTime booked, TimeSpan took) = (late.DateTime, TimeSpan.FromTicks(30_000_007));
        Job[] jobs =
        [
            new(19, 0.35m, 100, Urgency.Low, Rights.Write, new(1, 9), late, booked, took),
            new(5, 0.40m, 200, Urgency.Normal, Rights.Own, new(1, 10), late.ToOffset(TimeSpan.FromHours(2)), default, default),
            new(7, 0.45m, 300, Urgency.High, Rights.Read | Rights.Write, new(1, 10, 0), default, default, default),
            new(0.5m, 0.000000001m, 400, Urgency.Urgent, Rights.None, new(0, 1), DateTimeOffset.MaxValue, default, -took),
        ];
        await Task.WhenAll(jobs.Zip("abcd", (job, key) => _node.Client.Chore($"{key}").NoteAsync(job, TestContext.Current.CancellationToken)));
        Session = await OpenSession.OfAsync(await _node.BackUpAsync("chores.dikebak"));
    }

    public async ValueTask DisposeAsync()
    {
        await Session.DisposeAsync();
        await _node.DisposeAsync();
    }
}

/// <summary>Statements in which DuckDB alone would give another answer than C#, and say nothing.</summary>
public sealed class MeaningTests(Chores chores) : IClassFixture<Chores>
{
    private const string Names = "is no value of Urgency, whose names are Low, Normal, High, Urgent, Utmost.";

    [Theory]
    [InlineData("urgency >= 'High'", "cd")]
    [InlineData("urgency between 'Normal' and 'Urgent'", "bcd")]
    [InlineData("urgency in ('Low', 'Utmost')", "ad")]
    [InlineData("urgency = 'Utmost'", "d")]
    [InlineData("urgency > any (select 'Normal')", "cd")]
    [InlineData("urgency > (select x from (values ('Normal')) v(x))", "cd")]
    [InlineData("case urgency when 'High' then true end", "c")]
    [InlineData("greatest(urgency, 'High') = 'High'", "abc")]
    [InlineData("urgency like '%o%'", "ab")]
    [InlineData("urgency::int = 3", "c")]
    [InlineData("earlier > ['Normal'] and not list_contains(earlier, 'Utmost')", "c")]
    [InlineData("(urgency, key) > ('Normal', 'a')", "bcd")]
    [InlineData("counts['High'] * 24 = 480", "c")]
    [InlineData("unset < 'Low' and unset = '0'", "abcd")]
    [InlineData("rights = 'Write, Read'", "c")]
    [InlineData("rights > 'Write'", "bc")]
    [InlineData("rights & 'Write'::Rights <> 0", "ac")]
    [InlineData("release > '1.9'", "bc")]
    [InlineData("cents - 150 < 0", "a")]
    [InlineData("placed = '2026-03-11 00:30:00+01'", "ab")]
    [InlineData("(placed at time zone 'Europe/Berlin') = '2026-03-11 00:30'", "ab")]
    [InlineData("placed > now() + interval 100 years", "d")]
    [InlineData("booked >= '2026-03-10T23:00:00'", "a")]
    [InlineData("booked::date + \"limit\" = '2026-03-12'", "a")]
    [InlineData("took > interval '2 seconds'", "a")]
    [InlineData("fee / 100 = 0.0035", "a")]
    [InlineData("price > (select avg(price) from t)", "a")]
    [InlineData("price = '19.0000000000' and cents in ('100', '2')", "a")]
    [InlineData("fee > '0.0000000009'::numeric and cents <> '2.5'::int", "abcd")]
    public async Task Condition_FindsTheRowsThatCSharpFinds(string condition, string keys) =>
        Assert.Equal(keys, await AskAsync($"select string_agg(key, '' order by key) from t where {condition}"));

    [Theory]
    [InlineData("select case when key = 'a' then price * 0.85 else price end from t order by key", "16.15 5 7 0.5")]
    [InlineData("select case when key = 'a' then price * fee else price * cents end from t order by key", "6.65 1000 2100 200")]
    [InlineData("select least(price, fee), coalesce(null, fee, price) from t where key = 'a'", "0.35 0.35")]
    [InlineData("select sum(x) from (select price x from t union all select fee from t)", "32.700000001")]
    [InlineData("select sum(price) x from t union all select sum(price * 0.85) from t order by x", "26.775 31.5")]
    [InlineData("select price * fee * fee from t where key = 'a'", "2.3275")]
    [InlineData("select -price / 3, price / 3 * 3, round(price / 3, 2) from t where key = 'b'", "-1.6666666666666667 5.0000000000000001 1.67")]
    [InlineData("select avg(fee) filter (key < 'c'), avg(distinct price), avg(took), avg(cents) from t", "0.375 7.875 00:00:00 250.0")]
    [InlineData("select fee - avg(fee) over (partition by key < 'c') from t where key < 'c' order by key", "-0.025 0.025")]
    [InlineData("select avg(avg(fee)) over w from t where key = 'a' window w as ()", "0.35")]
    [InlineData("select (price * fee)::decimal(38, 9), (fee * fee)::decimal(38, 2) from t where key = 'd'", "0.000000001 0.00")]
    [InlineData("select sum(case when key = 'a' then -cents else cents end) from t", "800")]
    [InlineData("select to_microseconds(sum(epoch_us(took))::bigint) from t where key < 'd'", "00:00:03")]
    [InlineData("select urgency from t union select 'High' order by 1 desc", "Urgent High Normal Low")]
    [InlineData("select max(release), min(rights), max(rights) from t", "1.10.0 None Own")]
    [InlineData("select count(*) from (summarize select urgency, rights, release, price, placed from t)", "5")]
    [InlineData("select share, share::decimal(28, 9) from as_text.Chore where key = 'a'", "6.3333333333333333333333333333 6.333333333")]
    [InlineData("select job.Placed, odd from as_text.Chore where key = 'b'", "2026-03-11T01:30:00.0000007+02:00 200")]
    [InlineData("select 1.23456::numeric, cast('1.23456' as decimal), numeric '1e-4', 1.235::decimal(10, 2)", "1.23456 1.23456 0.0001 1.24")]
    [InlineData("select 'é' as dec, sum((fee * 0.19)::numeric), avg(fee::numeric) from t", "é 0.22800000019 0.30000000025")]
    [InlineData("select (x * 0.5)::numeric from (select (fee * fee)::dec * 0.1 x from t where key = 'd')", "0.00000000000000000005")]
    [InlineData("select (fee * 0.1)::numeric from t where key = 'd' group by (fee * 0.1)::numeric", "0.0000000001")]
    [InlineData("select cents::numeric / 3, (cents / 3)::numeric, rate::numeric from t where key = 'a'", "33.3333333333333333 33.3333333333333 0.5")]
    [InlineData(
        "select (j ->> 'a')::decimal, j.a::numeric, try_cast(j ->> 'b' as dec) is null from (select json_object('a', 19.9901, 'b', 'x') j)",
        "19.9901 19.9901 True")]
    [InlineData(
        "select median(x), median(x) filter (x > 0), median(x::int) from (select fee x from t where key = 'd' union select 0)",
        "0.0000000005 0.000000001 0.0")]
    [InlineData("select median(price) over (order by key) from t order by key", "19 12 7 6")]
    [InlineData("select lag(price, 1, 0.25) over (order by key), cents // 3 from t order by key limit 1", "0.25 33")]
    [InlineData("select sum(price) x from t union all select sum(price * fee) from t order by x", "11.8000000005 31.5")]
    [InlineData(
        "select sum(price) x from t union all select sum(fee) from t union all select avg(fee) from t order by x",
        "0.30000000025 1.200000001 31.5")]
    [InlineData("select coalesce(avg(fee), sum(fee)), sum(cents) from t", "0.30000000025 1000")]
    public async Task Select_GivesTheValuesThatCSharpGives(string statement, string expected) => Assert.Equal(expected, await AskAsync(statement));

    [Theory]
    [InlineData("from t where urgency <> 'low'", Names)]
    [InlineData("from t where urgency = 'low' and key = 'none'", Names)]
    [InlineData("from t where urgency in ('Low', 'high')", Names)]
    [InlineData("from t where urgency <> key", Names)]
    [InlineData("from t join (values ('low')) v(urgency) using (urgency)", Names)]
    [InlineData("select case urgency when 'low' then 1 end from t", Names)]
    [InlineData("select counts['low'] from t", Names)]
    [InlineData("select list_contains(earlier, 'low') from t", Names)]
    [InlineData("pivot (select urgency, price from t) on urgency in ('low') using sum(price)", "'low' is no value of Urgency, which has")]
    [InlineData("from t where rights = 'Read, write'", "'write' is no value of Rights, whose names are None, Read, Write, Own.")]
    [InlineData("from workflows where phase = 'running'", "'running' is no value of WorkflowPhase, whose names are NotStarted, Running")]
    [InlineData("from t where urgency = 2", "A value of Urgency meets one of another type")]
    [InlineData("from t where release > 1.9", "A value of Version meets one of another type")]
    [InlineData("select max(price * cents) from t union all select sum(price * fee) from t", "11.8000000005 would lose places")]
    [InlineData("select coalesce([{x: price * fee}], [{x: price * cents}]) from t", "0.0000000005 would lose places")]
    [InlineData("select price * rate from t", "A decimal meets a float")]
    [InlineData("from t where [price] = ['19.0']", "would be compared as text")]
    [InlineData("from t where {p: price, k: key} = {p: '2', k: 'a'}", "would be compared as text")]
    [InlineData("from t where (cents, key) in (('0100', 'a'), ('1', 'b'))", "would be compared as text")]
    [InlineData("select (price * cents) % (fee * fee) from t", "would become doubles")]
    [InlineData("select price / (cents - 100) from t", "Division by zero")]
    [InlineData("select sum(share) from Chore", "does not fit DECIMAL(28,9)")]
    [InlineData("from Chore where odd = 'Low'", "has no name in the enum Urgency. Select from as_text.\"Chore\"")]
    [InlineData("select sum(took) from t", "Sum the microseconds")]
    [InlineData("select key, limit from Chore", "If you mean the column limit, write it as \"limit\".")]
    [InlineData("select share::numeric from as_text.Chore", "would lose places")]
    [InlineData("select key::numeric from t", "is no number")]
    [InlineData("select [fee]::numeric[] from t", "a decimal needs its digits")]
    [InlineData("from t where price = '19.0000000001'", "'19.0000000001' would be rounded")]
    [InlineData("from t where price in ('5', '1e-10')", "'1e-10' would be rounded")]
    [InlineData("from t where price between '1' and '4.9999999999'", "'4.9999999999' would be rounded")]
    [InlineData("from t where cents >= '2.5'", "'2.5' would be rounded")]
    [InlineData("from t where cents = price::varchar", "is compared with a number")]
    [InlineData("select price + '0.1' from t", "Write the number without quotes")]
    [InlineData("select lag(price, 1, 0.0000000001) over () from t", "The default of lag or lead")]
    [InlineData("select lead(cents, 1, fee) over () from t", "The default of lag or lead")]
    [InlineData("select quantile_cont(fee, 0.5) from t", "between two decimals")]
    [InlineData("select list_median([fee, price]) from t", "between two decimals")]
    [InlineData("select list_avg([price, price]) from t", "list_sum(x)")]
    [InlineData("select product(fee) from t", "would be a double")]
    [InlineData("select list_product([fee]) from t", "would be a double")]
    [InlineData("select 7.0 // 2", "trunc(a / b)")]
    [InlineData("select price // 1 from t", "trunc(a / b)")]
    public async Task Statement_ThatWouldGiveAWrongAnswer_IsRefused(string statement, string expected) =>
        (await chores.Session.AskAsync(WithTable(statement))).Fails(expected);

    private static string WithTable(string statement) =>
        $"with t as (select key, unnest(job), earlier, counts, unset, rate, \"limit\" from Chore) {statement}";

    private async Task<string> AskAsync(string statement) => string.Join(
        ' ', (await chores.Session.AskAsync(WithTable(statement))).Rows.SelectMany(row => row.EnumerateObject()).Select(cell => cell.Value));
}
