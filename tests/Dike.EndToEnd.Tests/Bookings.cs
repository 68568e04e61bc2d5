using System.ComponentModel.DataAnnotations;

namespace Dike.EndToEnd.Tests;

/// <summary>A machine whose C# callers can omit or shorten arguments.</summary>
[StateMachine]
internal sealed partial class Bookings
{
    private int _calls;

    [Flags]
    internal enum Days
    {
        None = 0,
        Mon = 1,
        Tue = 2,
    }

    [Command]
    public int Book(GuestId guest, int seats = 2, string note = "a|b;\n", Days days = Days.Tue, decimal? tip = 1.50m, Seat seat = default) =>
        ++_calls;

    [Command]
    public int Place(Order order) => ++_calls;

    [Command]
    public int Tag(int first, params string[] tags) => ++_calls;

    [Command]
    public int Invite(Dictionary<GuestId, Days> hosts, params GuestId[] guests) => ++_calls;

    [Command]
    public int Plan(DateTime day, DateTimeOffset start, TimeSpan length = default) => ++_calls;

    [Command]
    public int Check(Unknowable? value, Prepared? prepared = null) => ++_calls;

    [Command]
    public int Discount([Range(1, 100)] int percent) => percent;

    internal readonly record struct GuestId(Guid Value);

    internal readonly record struct Seat(int Row, int Number = 7);

    internal sealed record Order(GuestId Guest, Seat Seat, Wishes Wishes, int Count = 3, string? Note = null, bool IsPaid = false);

    internal sealed class Wishes
    {
        public List<string> Dishes { get; init; } = ["tea"];

        public List<int> Extras { get; init; } = [];

        public TimeSpan Wait { get; init; } = TimeSpan.FromMinutes(5);

        public int Floor { get; init; }
    }

    internal sealed record Unknowable(int A)
    {
        public required int B { get; init; }

        public string C { get; init; } = null!;

        public int D { get; init; } = A * 2;

        public Guid E { get; init; } = Guid.NewGuid();
    }

    internal sealed class Prepared
    {
        public Prepared() => Reset();

        public int Size { get; set; }

        private void Reset() => Size = 4;
    }
}
