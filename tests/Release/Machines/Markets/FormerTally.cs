namespace Dike.Release;

/// <summary>The build before <see cref="Tally"/>, which counts in dozens.</summary>
[StateMachine(nameof(Tally), ClientName = nameof(FormerTally))]
public sealed partial class FormerTally
{
    private int _count;
    private string _note = "";

    [Command]
    public void Add(int dozens, string note) => (_count, _note) = (_count + dozens, note);

    [Query]
    public int Count() => 12 * _count;
}
