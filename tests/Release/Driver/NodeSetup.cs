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

    /// <summary>Keeps the log in LMDB. Only together with <see cref="Fairs"/>.</summary>
    Lmdb = 64,
}
