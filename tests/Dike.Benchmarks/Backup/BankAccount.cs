namespace Dike.Benchmarks.Backup;

/// <summary>An account with ballast, so that a bank can have any size.</summary>
[StateMachine]
public sealed partial class BankAccount
{
    private byte[] _ballast = [];
    private long _balance;
    private long _bookings;

    /// <summary>Gives the account its first balance and its size.</summary>
    [Command]
    public void Open(long balance, int bytes) => (_balance, _ballast) = (balance, new byte[bytes]);

    /// <summary>One side of a transfer.</summary>
    [Command]
    public void Book(long amount) => (_balance, _bookings) = (_balance + amount, _bookings + 1);

    /// <summary>Reads everything.</summary>
    [Query]
    public (long Balance, long Bookings, int Bytes) Audit() => (_balance, _bookings, _ballast.Length);
}
