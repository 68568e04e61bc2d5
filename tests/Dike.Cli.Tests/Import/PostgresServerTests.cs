using System.Diagnostics;
using Dike.Testing.Tests.Cli;

namespace Dike.Cli.Tests.Import;

/// <summary>The recipe of docs/operations/postgresql.md, against the server that .ci/postgres starts.</summary>
public sealed class PostgresServerTests : IAsyncLifetime
{
    private const string Table = """"
        drop schema public cascade;
        create schema public;
        create type plan as enum ('free_trial', 'pro');
        create table subscribers (
            id text primary key, full_name text, code char(4), grade char(1), is_active boolean, seats smallint, visits integer, bytes bigint,
            credit numeric, fee money, ratio real, score double precision, born date, wakes time, local_time timestamp, seen_at timestamptz,
            paid_at timestamptz, grace interval, token uuid, invoice uuid, plan plan, photo bytea, settings jsonb, address inet, period daterange,
            tags text[], counts integer[], grid numeric[][], plans plan[], logins timestamptz[], flags boolean[], keys bytea[], pauses interval[],
            events jsonb[]);
        create table back (like subscribers including all);
        insert into subscribers (id) values ('nulls');
        insert into subscribers values
            ('007', E'Zoë "Z", 東京 😀\r\n\tline\\n', 'ab', ' ', true, -32768, 2147483647, -9223372036854775808,
            1.230, -1234567.89, 0.1, 1.5e300, '0001-01-01', '23:59:59.999999', '2025-01-31 09:30:00.123456', '2025-01-31 09:30:00+00',
            '1883-01-01 12:00+00', '1 day 02:30:00', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', 'b0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11',
            'free_trial', '\x6869', '{"a": [1, null, 1.50, 12345678901234567890123], "b_c": "é\n\\"}', '192.0.2.1/24', '[2025-01-01,2025-02-01)',
            array['red', 'dark blue', '', null, 'NULL', 'a"b\c', '{x,y}', ' '], '{1,NULL,-3}', '{{1.234,2},{3,4.50}}', '{pro,free_trial}',
            '{"2025-07-01 10:00:00.5+02"}', '{t,f}', array['\x00ff'::bytea, ''], '{"-3 days",00:00:01.5}', array['{"a": 1}'::jsonb, 'null', '"x"']),
            ('empty', '', '', 'x', false, 0, 0, 0, 79228162514264337593543950335, 0, 3.4028235e38, 5e-324, '9999-12-31', '00:00', '2025-01-31',
            '1883-01-01 12:00+00', '2025-07-01 00:00:00.000001+00', '-1 days -00:00:00.000001', null, null, 'pro', '', 'null', '::1', 'empty',
            '{}', '{}', '{}', '{}', '{}', '{}', '{}', '{}', '{}');
        insert into subscribers (id, full_name, settings, score)
            select word, word, to_jsonb(word), '-0' from unnest(array[
                'Total', 'NULL', '\N', '\.', E'a\n\\.\nb', ' x ', '=1+1', '''a', '1.2E+15', '(2 rows)', 'id', '"', ';|', 'C:\temp']) word;
        insert into subscribers (id, credit, ratio, score, seen_at, grace)
            select n, n / 7.0, 1.0 / n, 1e-7 / n, timestamptz '2000-01-01 00:00+00' + n * interval '97 hours', n * interval '-61.5 seconds'
            from generate_series(1, 1400) n;
        """";

    private readonly KioskNode _node = new();
    private readonly RecordedCommandLine _cli = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        if (Environment.GetEnvironmentVariable("DIKE_POSTGRES_TEST") is not null)
        {
            await _node.InitializeAsync();
            await _node.RestartAsync(machines => machines.Add<Kiosk>().Add<Subscriber>(machine => machine.Partitions = 2));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _cli.Dispose();
    }

    [Theory]
    [InlineData("csv header", "postgres", "UTC")]
    [InlineData("csv header force quote *", "postgres", "Asia/Kolkata")]
    [InlineData("with (header)", "postgres-text", "America/New_York")]
    public async Task Table_ComesBackEqual(string copy, string format, string zone)
    {
        bool isOwnServer = Environment.GetEnvironmentVariable("DIKE_POSTGRES_TEST") is not null;
        Assert.SkipUnless(isOwnServer && Environment.GetEnvironmentVariable("PGHOST") == "127.0.0.1", "Run .ci/postgres.");
        await SqlAsync(Table, $"set timezone to '{zone}'", $@"\copy subscribers to subscribers.csv {copy}");

        await DikeAsync("import", "Subscriber", "Load", _cli.PathOf("subscribers.csv"), "--format", format, "--key", "id");
        string columns = File.ReadLines(_cli.PathOf("subscribers.csv")).First();
        await DikeAsync("export", "Subscriber", "Row", "--format", "postgres", "--key", "id", "--columns", columns, "-o", _cli.PathOf("back.csv"));
        await SqlAsync(@"\copy back from back.csv with (format csv, header match)");

        // As text, 1.230 differs from 1.23, and -0 from 0.
        string[] expected = await SqlAsync("select t::text from subscribers t order by id");
        Assert.Equal(expected, await SqlAsync("select t::text from back t order by id"));
        Assert.Equal(["1417"], await SqlAsync("select count(*) from back"));
    }

    private async Task DikeAsync(params string[] line) => Assert.True(await _cli.RunAsync([.. line, .. _node.As("ops")]) == 0, _cli.Error);

    private async Task<string[]> SqlAsync(params string[] commands)
    {
        string[] arguments = ["-XAtq", "-v", "ON_ERROR_STOP=1", .. commands.SelectMany(command => new[] { "-c", command })];
        var start = new ProcessStartInfo("psql", arguments)
        {
            WorkingDirectory = _cli.Directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process psql = Process.Start(start)!;
        string[] output = await Task.WhenAll(psql.StandardOutput.ReadToEndAsync(Token), psql.StandardError.ReadToEndAsync(Token));
        await psql.WaitForExitAsync(Token);
        Assert.True(psql.ExitCode == 0, output[1]);
        return output[0].TrimEnd('\n').Split('\n');
    }
}
