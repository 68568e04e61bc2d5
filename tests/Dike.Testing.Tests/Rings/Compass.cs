using System.Collections.Concurrent;

namespace Dike.Testing.Tests.Rings;

/// <summary>Each of its methods comes to something else on the third replica that runs it.</summary>
[StateMachine]
internal sealed partial class Compass
{
    private int _bearing;

    [Command]
    public void Set(int bearing) => _bearing = bearing;

    [Command]
    public int Tell(string needle) => Needles.Read(needle) + _bearing;

    [Command]
    public void Keep(string needle) => _bearing = Needles.Read(needle);

    [Command]
    public void TellLater(string needle, CommandContext context) => context.After(this, TimeSpan.FromMilliseconds(10)).Tell(needle);

    [Procedure]
    private static void Steer(string needle, ProcedureContext call) => call.Compass("other").Set(Needles.Read(needle));
}

/// <summary>Stands for a library that reads the data of its host.</summary>
internal static class Needles
{
    private static readonly ConcurrentDictionary<string, int> Runs = new();

    /// <summary>The fourth run differs instead.</summary>
    public static void Delay(string needle) => Runs[needle] = -1;

    public static int Read(string needle) => Runs.AddOrUpdate(needle, 1, (_, runs) => runs + 1) == 3 ? 1 : 0;
}
