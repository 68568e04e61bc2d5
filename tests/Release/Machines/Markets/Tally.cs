namespace Dike.Release;

/// <summary>Migrates <see cref="FormerTally"/> in a rolling deploy. The stored data holds its code hashes, so it must not be edited.</summary>
[StateMachine]
public sealed partial class Tally
{
    private long _count;
    private string _note = "";

    [Command]
    public void Add(int dozens, string note) => (_count, _note) = (_count + (12 * dozens), note);

    [Query]
    public int Count() => (int)_count;

    [Migrate(nameof(_count))]
    private static long FromDozens(int old) => 12L * old;
}
