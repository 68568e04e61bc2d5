namespace Dike.Release;

/// <summary>The build before <see cref="Till"/>, which counts in cents and seconds.</summary>
[StateMachine(nameof(Till), ClientName = nameof(FormerTill))]
public sealed partial class FormerTill
{
    private int _count;
    private int _total;
    private int _timeout;
    private string _note = "";

    [Command]
    public long Sell(int price)
    {
        _total += price;
        return ++_count;
    }

    [Command]
    public void Extend(int seconds) => _timeout += seconds;

    [Command]
    public void Annotate(string note) => _note += note;
}
