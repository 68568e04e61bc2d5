using System.Text.Json;

namespace Dike.Cli.Tests.Import;

public enum SubscriberPlan
{
    FreeTrial,
    Pro,
}

public readonly record struct InvoiceId(Guid Value);

/// <summary>A member for each common type of PostgreSQL.</summary>
public sealed record SubscriberRow(
    string? FullName, string? Code, char? Grade, bool? IsActive, short? Seats, int? Visits, long? Bytes, decimal? Credit, decimal? Fee,
    float? Ratio, double? Score, DateOnly? Born, TimeOnly? Wakes, DateTime? LocalTime, DateTimeOffset? SeenAt, DateTime? PaidAt, TimeSpan? Grace,
    Guid? Token, InvoiceId? Invoice, SubscriberPlan? Plan, byte[]? Photo, JsonElement? Settings, string? Address, string? Period,
    List<string?>? Tags, int?[]? Counts, List<decimal[]>? Grid, SubscriberPlan[]? Plans, DateTimeOffset[]? Logins, bool[]? Flags,
    List<byte[]>? Keys, TimeSpan[]? Pauses, JsonElement[]? Events);

[StateMachine]
public sealed partial class Subscriber
{
    private SubscriberRow? _row;

    [Command]
    public void Load(SubscriberRow row) => _row = row;

    [Query]
    public SubscriberRow? Row() => _row;
}
