namespace Dike.Testing.Simulation;

/// <summary>Where in a turn a node dies.</summary>
internal enum CrashPoint
{
    BeforeAppend = 0,
    AfterAppend = 1,
    AfterSync = 2,
    AfterSend = 3,

    /// <summary>Behind an append that holds a promise.</summary>
    AfterPromise = 4,

    /// <summary>Behind an append that holds a stop-sign or enters a configuration.</summary>
    AfterStopSign = 5,

    /// <summary>Between the last block of a fetched snapshot and the record that makes it the replica's own.</summary>
    WithinInstall = 6,

    /// <summary>While the journal is read.</summary>
    DuringRecovery = 7,

    /// <summary>Within moments of the beginning of a leadership, while followers still get what they lack.</summary>
    AfterLed = 8,
}

/// <summary>Goes through the shard's turn to end it where a plan says that the process dies. Nobody may catch it but the simulated node.</summary>
internal sealed class SimulatedCrash() : Exception("The simulated process is killed here.");
