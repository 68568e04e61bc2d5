using System.Collections.Frozen;
using Dike.Compatibility;
using Dike.Migration;

namespace Dike;

/// <summary>Compares the serialized arguments of a machine's commands by their values.</summary>
internal sealed class ArgumentEquality
{
    // Only the commands for which equal values can have different bytes.
    private readonly FrozenDictionary<uint, Layout> _layouts;

    public ArgumentEquality(MachineContract machine)
    {
        var layouts = new Dictionary<uint, Layout>();
        if (machine.Sheet is { } sheet)
        {
            var bare = LayoutReader.For(sheet);
            foreach (MethodContract method in machine.Methods)
            {
                if (sheet.Find(LineKind.Command, method.Name) is { } line && NormalForm.IsNeeded(bare.Arguments(line)))
                {
                    // The schema can also read past a [MemoryPackable] value, and knows the initial values of appended members.
                    layouts[method.Tag] = new LayoutReader(machine.Schema, machine.Schema).Arguments(line);
                }
            }
        }

        _layouts = layouts.ToFrozenDictionary();
    }

    /// <summary>Bytes that are the same for all equal arguments of a command.</summary>
    public ReadOnlySpan<byte> Normalize(uint method, ReadOnlySpan<byte> arguments) =>
        !arguments.IsEmpty && _layouts.TryGetValue(method, out Layout? layout) ? NormalForm.Of(layout, arguments) : arguments;

    public bool AreEqual(uint method, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        one.SequenceEqual(other) || Normalize(method, one).SequenceEqual(Normalize(method, other));
}
