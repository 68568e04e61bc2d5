using System.Buffers;
using System.Runtime.CompilerServices;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// What one machine can be made again from: an export, and the commands since. Not replicated: replicas have theirs at different slots and come to the same state. Owned by <see cref="UndoPoints"/>.
/// </summary>
internal sealed class UndoPoint
{
    private CommandPlace[] _commands = [];
    private int _count;
    private int _limit;

    /// <summary>Whose it is, or null.</summary>
    public object? Machine { get; set; }

    public ArrayBufferWriter<byte> Export { get; set; } = new();

    /// <summary>The commands since the export, the oldest first.</summary>
    public ReadOnlySpan<CommandPlace> Commands => _commands.AsSpan(0, _count);

    /// <summary>Whether it takes one more command. Otherwise it leads nowhere: the machine must be exported anew.</summary>
    public bool HasRoom => _count < _limit;

    /// <summary>For how many commands it holds memory.</summary>
    public int Capacity => _commands.Length;

    /// <summary>The machine is as it was exported; so many commands may follow.</summary>
    public void Restart(int limit)
    {
        Invariant.Require(limit > 0 && Machine is not null, $"{limit} commands on {Machine}");
        (_count, _limit) = (0, limit);
    }

    /// <summary>A command has succeeded. An assert here would double what that costs.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(CommandPlace command)
    {
        (CommandPlace[] commands, int count) = (_commands, _count);
        _count = count + 1;
        if ((uint)count < (uint)commands.Length)
        {
            commands[count] = command;
        }
        else
        {
            Grow(command);
        }
    }

    /// <summary>Its commands are forgotten. If it had none, it still takes some, up to <paramref name="limit"/>.</summary>
    public void DropCommands(int limit, bool keepsMemory)
    {
        Invariant.Require(_count <= _limit, $"{_count} of {_limit} commands");
        (_count, _limit, _commands) = (0, _count == 0 ? Math.Min(_limit, limit) : 0, keepsMemory ? _commands : []);
    }

    private void Grow(CommandPlace last)
    {
        Array.Resize(ref _commands, 2 * _count);
        _commands[_count - 1] = last;
    }
}
