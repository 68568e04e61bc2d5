using System.Buffers;
using Dike.Node.Replicated;

namespace Dike.Testing.Workloads;

/// <summary>Its size follows from the number of its highest write, so a late command changes nothing, and no argument shows its growth.</summary>
[StateMachine]
internal sealed partial class Bale
{
    private int _number;
    private byte[] _straw = [];

    [Command]
    public void Press(int number)
    {
        _number = Math.Max(_number, number);
        _straw = new byte[_number * 37 % 499];
    }

    /// <summary>Must be rolled back.</summary>
    [Command]
    public Reply Burst()
    {
        _straw = new byte[1_000];
        return Reply.Reject("burst");
    }

#pragma warning disable CA1822 // A command is an instance method.
    [Command]
    public void Burn(CommandContext context) => context.Erase();
#pragma warning restore CA1822

    [Query]
    public int Latest() => _number;
}

/// <summary>The true size of a <see cref="Bale"/>, from an export of its own.</summary>
internal sealed class BaleScale
{
    private readonly MachineType<Bale> _type = new();
    private readonly ArrayBufferWriter<byte> _export = new();

    public long BytesOf(int number)
    {
        var bale = new Bale();
        bale.Press(number);
        return _type.TryExport(bale, _export, out Exception? failure) ? _export.WrittenCount : throw new InvalidOperationException(null, failure);
    }
}
