using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0030Tests
{
    [SampledTheory]
    [InlineData("[Command] public int A(CommandContext c) => [|c.Time.LocalDateTime|].Hour;")]
    [InlineData("[Command] public DateTimeOffset A(DateTime d) => [|d|];")]
    [InlineData("[Command] public DateTime A(string s) => [|DateTime.Parse(s, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal)|];")]
    [InlineData("[Command] public DateTimeOffset A(string s) => [|DateTimeOffset.Parse(s, CultureInfo.InvariantCulture)|];")]
    [InlineData("DateTime at; [Command] public void Set(CommandContext c) => at = c.Time.UtcDateTime; [Command] public DateTimeOffset A() => [|at|];")]
    [InlineData("DateTime at = DateTime.UnixEpoch; [Command] public void Set(DateTime d) => at = d; [Command] public DateTimeOffset A() => [|at|];")]
    [InlineData("""[Command] public string A(DateTime d) => [|d.ToString("HH:mm zzz", CultureInfo.InvariantCulture)|];""")]
    [InlineData("""[Command] public string A(DateTime? d) => string.Create(CultureInfo.InvariantCulture, $"{[|d|]:U}");""")]
    [InlineData("""[Command] public string A(DateTime d) => string.Format(CultureInfo.InvariantCulture, "{0:'at' zz}", [|d|]);""")]
    [InlineData("record Hook(List<Step> Steps); record Step(DateTime? At); [Command] public int A(string json) => [|JsonSerializer.Deserialize<Hook>(json)|]!.Steps.Count;")]
    [InlineData("[Command] public string A(string id) => [|TimeZoneInfo.FindSystemTimeZoneById(id)|].Id;")]
    [InlineData("[Command] public int A(string id, CommandContext c) => [|TimeZoneInfo.ConvertTimeBySystemTimeZoneId(c.Time, id)|].Hour;")]
    [InlineData("[Command] public string A() => [|NodaTime.DateTimeZoneProviders.Tzdb.GetSystemDefault()|].Id;")]
    [InlineData("[Command] public string A(string id) => [|NodaTime.DateTimeZoneProviders.Bcl|][id].Id;")]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0030", members, severity);

    [SampledTheory]
    [InlineData("[Command] public DateTimeOffset A(CommandContext c) { DateTime day = c.Time.UtcDateTime.Date; return day.AddDays(1); }")]
    [InlineData("[Command] public DateTimeOffset A(DateTime d) => new DateTimeOffset(d, TimeSpan.Zero).ToUniversalTime();")]
    [InlineData("[Command] public DateTimeOffset A(DateTime d) => DateTime.SpecifyKind(d, DateTimeKind.Utc);")]
    [InlineData("[Command] public DateTime A(string s) => DateTime.Parse(s, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal | DateTimeStyles.AssumeUniversal);")]
    [InlineData("""[Command] public DateTime A(string s) => DateTime.ParseExact(s, "yyyy-MM-dd", CultureInfo.InvariantCulture);""")]
    [InlineData("[Command] public DateTimeOffset A(string s) => DateTimeOffset.Parse(s, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);")]
    [InlineData("static readonly DateTime Epoch = new(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc); [Command] public TimeSpan A(CommandContext c) => c.Time - Epoch;")]
    [InlineData("DateTime at = DateTime.UnixEpoch; [Command] public void Set(CommandContext c) { at = c.Time.UtcDateTime; at += TimeSpan.FromDays(1); } [Command] public DateTimeOffset A() => at;")]
    [InlineData("DateTime? at; [Command] public void Set(bool b, CommandContext c) => at = b ? c.Time.UtcDateTime : null; [Command] public DateTimeOffset A() => at is { } set ? set : at!.Value;")]
    [InlineData("""[Command] public string A(CommandContext c) => string.Create(CultureInfo.InvariantCulture, $"{c.Time:zzz} {c.Time.UtcDateTime:zzz}");""")]
    [InlineData("""[Command] public string A(DateTime d) => d.ToString(@"HH\z 'zulu' ""zone"" Z", CultureInfo.InvariantCulture);""")]
    [InlineData("record Hook(string At, Hook? Next) { public DateTime Due => default; } [Command] public string A(string json) => JsonSerializer.Deserialize<Hook>(json)!.At;")]
    [InlineData("[Command] public DateTime A(DateTime at) => JsonSerializer.Deserialize<DateTime>(JsonSerializer.SerializeToElement(at));")]
    [InlineData("class Hook { [System.Text.Json.Serialization.JsonIgnore] public DateTime At { get; set; } public int N { get; set; } } [Command] public int A(string json) => JsonSerializer.Deserialize<Hook>(json)!.N;")]
    [InlineData("} [StateMachine] public partial class Own : ISnapshotState<byte[]> { DateTimeOffset at; public byte[] Export() => BitConverter.GetBytes(at.Ticks); "
        + "public void Import(byte[] json) => at = JsonSerializer.Deserialize<DateTimeOffset>(json);")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [Fact]
    public async Task NodaTime_WithItsOwnRules_IsQuiet() => Assert.Empty(await AnalyzerRun.DiagnosticsAsync("""
        using System;
        using System.Linq;
        using Dike;
        using NodaTime;
        using NodaTime.Extensions;
        using NodaTime.Text;
        using NodaTime.TimeZones;

        [StateMachine]
        public partial class Salon
        {
            private static readonly DateTimeZone Berlin = DateTimeZoneProviders.Tzdb["Europe/Berlin"];
            private static readonly LocalDatePattern Day = LocalDatePattern.CreateWithInvariantCulture("dd.MM.uuuu");

            [Command]
            public string Next(string id, DateOnly day, TimeOnly opens, CommandContext context)
            {
                DateTimeZone zone = DateTimeZoneProviders.Tzdb.GetZoneOrNull(id) ?? DateTimeZone.Utc;
                ZonedDateTime now = context.Time.ToInstant().InZone(zone);
                ZonedDateTime start = (day.ToLocalDate() + opens.ToLocalTime()).InZone(zone, Resolvers.LenientResolver);
                LocalDate monday = now.Date.With(DateAdjusters.Next(IsoDayOfWeek.Monday)) + new PeriodBuilder { Days = 1 }.Build();
                foreach (LocalDate each in new DateInterval(now.Date, monday).OrderByDescending(one => one))
                {
                    start += Duration.FromHours(each.Day);
                }

                int changes = Berlin.GetZoneIntervals(now.ToInstant(), start.ToInstant()).Count();
                return $"{Day.Format(monday)} {start.WithZone(Berlin):g} {now.Date.ToString()} {changes} {zone.MapLocal(now.LocalDateTime).Count}";
            }
        }
        """));
}
