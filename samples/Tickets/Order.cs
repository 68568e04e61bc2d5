namespace Tickets;

public enum OrderStatus { Held, Paying, Paid, Declined, Expired, Refunding, Refunded }

/// <summary>One buyer's claim to one seat. Orders are numbered from 1 in each show.</summary>
public sealed record Order(int Id, int Seat, string Buyer, long Cents, OrderStatus Status, DateTimeOffset HeldUntil, string? Receipt = null);

/// <summary>Orders, newest first. <c>Next</c> is where the next page starts, or null on the last one.</summary>
public sealed record OrderPage(Order[] Orders, int? Next);

public sealed record OrderChanged(Order Order);
