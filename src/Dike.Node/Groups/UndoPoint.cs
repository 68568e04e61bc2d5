using System.Buffers;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>A command that has succeeded since an <see cref="UndoPoint"/>: all that its handler saw.</summary>
/// <param name="Slot">Its slot.</param>
/// <param name="CommandId">Its id.</param>
/// <param name="Method">Its method.</param>
/// <param name="ArgumentBytes">The length of its arguments.</param>
/// <param name="Context">Its context, if it asked for one.</param>
internal readonly record struct PastCommand(Slot Slot, CommandId CommandId, uint Method, int ArgumentBytes, CommandContext? Context);

/// <summary>
/// What one machine can be made again from: an export, and the commands since. It takes commands in proportion to the size of the export, so a command pays for a few bytes of one, not
/// for the whole state, and an undo costs a few times an import. Not replicated: replicas have theirs at different slots and come to the same state. Owned by <see cref="UndoPoints"/>.
/// </summary>
internal sealed class UndoPoint
{
    /// <summary>How many commands are run again for one undo at most; others wait meanwhile.</summary>
    public const int MaxCommands = 1_024;
    private const int ExportBytesPerCommand = 16;

    private readonly ArrayBufferWriter<byte> _arguments = new();
    private readonly List<PastCommand> _commands = [];

    /// <summary>The machine whose present state it leads to, or null.</summary>
    public object? Machine { get; set; }

    public ArrayBufferWriter<byte> Export { get; private set; } = new();

    public ReadOnlySpan<PastCommand> Commands => CollectionsMarshal.AsSpan(_commands);

    /// <summary>Those of all commands, one behind the other.</summary>
    public ReadOnlySpan<byte> Arguments => _arguments.WrittenSpan;

    /// <summary>Starts from an export of the machine as it is.</summary>
    /// <returns>The buffer of the export before, which is free now.</returns>
    public ArrayBufferWriter<byte> Restart(object machine, ArrayBufferWriter<byte> export)
    {
        Invariant.Require(export != Export, $"an export of {export.WrittenCount} bytes");
        ArrayBufferWriter<byte> free = Export;
        (Machine, Export) = (machine, export);
        _arguments.ResetWrittenCount();
        _commands.Clear();
        return free;
    }

    /// <summary>A command has succeeded. If it is one too many, the point leads nowhere any more.</summary>
    public void Add(in PastCommand command, ReadOnlySpan<byte> arguments)
    {
        Invariant.Require(Machine is not null && command.ArgumentBytes == arguments.Length, $"slot {command.Slot}");
        if (_commands.Count >= Math.Min(MaxCommands, Export.WrittenCount / ExportBytesPerCommand) || arguments.Length > Export.WrittenCount - _arguments.WrittenCount)
        {
            Machine = null;
            return;
        }

        _commands.Add(command);
        _arguments.Write(arguments);
    }
}
