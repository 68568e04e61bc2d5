using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>The undo points of the machines that a group has changed last. Few, because each is as large as its state. Owned by the <see cref="CommandRunner"/>.</summary>
internal sealed class UndoPoints(MachineType type)
{
    public const int Capacity = 8;

    /// <summary>A buffer above this size is not kept for a much smaller state: one large key would in time make all of them large.</summary>
    private const int SmallBytes = 64 << 10;

    private readonly List<UndoPoint> _points = [];
    private ArrayBufferWriter<byte> _free = new();
    private int _next;

    /// <summary>The point that leads to the machine as it is; made now if there is none.</summary>
    public bool TryGet(object machine, [NotNullWhen(true)] out UndoPoint? point, [NotNullWhen(false)] out Exception? failure)
    {
        (point, failure) = (Find(machine), null);
        return point is not null || TryRestart(machine, out point, out failure);
    }

    /// <summary>Exports the machine as it is. If it cannot be, the point that it had is still there.</summary>
    public bool TryRestart(object machine, [NotNullWhen(true)] out UndoPoint? point, [NotNullWhen(false)] out Exception? failure)
    {
        point = null;
        if (!type.TryExport(machine, _free, out failure))
        {
            return false;
        }

        if (_free.Capacity > SmallBytes && _free.WrittenCount < _free.Capacity / 4)
        {
            var fitting = new ArrayBufferWriter<byte>();
            fitting.Write(_free.WrittenSpan);
            _free = fitting;
        }

        point = Find(machine) ?? Find(null) ?? Another();
        _free = point.Restart(machine, _free);
        Invariant.Require(_points.Count <= Capacity, $"{_points.Count} points");
        return true;
    }

    private UndoPoint? Find(object? machine)
    {
        foreach (UndoPoint point in _points)
        {
            if (point.Machine == machine)
            {
                return point;
            }
        }

        return null;
    }

    private UndoPoint Another()
    {
        if (_points.Count < Capacity)
        {
            _points.Add(new UndoPoint());
        }

        UndoPoint oldest = _points[_next];
        _next = (_next + 1) % Capacity;
        return oldest;
    }
}
