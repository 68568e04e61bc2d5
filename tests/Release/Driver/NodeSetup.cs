namespace Dike.Release;

/// <summary>How a scenario's nodes differ from those of release 0.1. Releases before 0.3 ignore it.</summary>
[Flags]
internal enum NodeSetup
{
    None = 0,

    /// <summary>Saves no snapshot when it goes quiet or stops, so the next build must apply the log.</summary>
    KeepsLogTail = 1,

    RocksDb = 2,

    /// <summary>Also runs Shop with its consumers, Till and Fare.</summary>
    Shops = 4,

    /// <summary>Also runs the former builds of Till and Fare.</summary>
    FormerShops = 8,

    /// <summary>Also runs Raffle with its consumer, Member, Pass, Trip, Visa and unique values. Needs release 0.4.</summary>
    Clubs = 16,

    /// <summary>Also runs Stall, Lamp, Booth, Show and the tabs, in the German culture. Needs release 0.5.</summary>
    Fairs = 32,

    /// <summary>Keeps the log in LMDB. Needs release 0.5.</summary>
    Lmdb = 64,

    /// <summary>Also runs Ware, Receipt, Purse, Voucher, Folder, Seating and Loan in a shared log. Needs release 0.6.</summary>
    Markets = 128,

    /// <summary>The log of the <see cref="Markets"/> also has Lamp, and the former build of Tally.</summary>
    FormerTallies = 256,

    /// <summary>The log of the <see cref="Markets"/> also has Tally.</summary>
    Tallies = 512,

    /// <summary>Keeps its feature level for a day after an upgrade, as by default.</summary>
    KeepsWayBack = 1024,
}
