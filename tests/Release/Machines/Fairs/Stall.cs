using System.Globalization;

namespace Dike.Release;

/// <summary>Has a unique rule, an index of a collection and a setting. The stored data holds its code hashes, so it must not be edited.</summary>
[StateMachine]
[DikeUnique("Sign", nameof(_sign), IgnoreCase = true)]
[StateIndex("ByGoods", nameof(_goods), IgnoreCase = [nameof(_goods)])]
public sealed partial class Stall
{
    private string _sign = "";
    private string[] _goods = [];
    private string _lease = "";
    private string _label = "";

    [Command]
    public void Open(string sign, string[] goods, CommandContext context)
    {
        _sign = sign;
        _goods = [.. goods];
        _lease = string.Create(CultureInfo.InvariantCulture, $"lease {context.NewGuid()} for {context.GetSetting<decimal>("Rent")}");
    }

#pragma warning disable DIKE0032 // Below feature level 8, this formats in the host's culture.
    [Command]
    public void Label(decimal price) => _label = $"{price} EUR";
#pragma warning restore DIKE0032

    [Command]
    public void Pay(string stall, CommandContext context) => context.Send<Stall>(stall).Receive();

    [Command]
    public Reply Receive() => Reply.Reject("no-till");

    [Command]
    public void Close(CommandContext context) => context.Erase();

    [Query]
    public string Read() => $"'{_sign}', '{_lease}', '{_label}'";
}
