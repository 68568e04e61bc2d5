using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text;
using Dike.Compatibility;
using Dike.Migration;

namespace Dike;

/// <summary>Writes the argument of a reply command by its contract, so that replies need no generated code.</summary>
internal sealed class ReplyLayout
{
    private const string TypeName = "{Dike." + nameof(AskResult);

    private static readonly ConditionalWeakTable<MethodContract, ReplyLayout?> Known = [];

    private readonly Layout _result;

    /// <summary>Whether the value is a struct, which is written as a nullable.</summary>
    private readonly bool _isWrapped;

    private ReplyLayout(Layout result)
    {
        _result = result;
        Layout? written = Array.Find(result.Members, member => member.Name == nameof(Value))?.Layout;
        _isWrapped = written?.Form == LayoutForm.Nullable && !result.Type.EndsWith("?>}", StringComparison.Ordinal);
        Value = _isWrapped ? written!.Parts[0] : written;
    }

    /// <summary>Null if the command takes no value.</summary>
    public Layout? Value { get; }

    /// <summary>Null unless the machine has such a command, and it takes one <see cref="AskResult"/>.</summary>
    public static ReplyLayout? Of(MachineContract machine, uint command) =>
        machine.Find(command) is { IsQuery: false, IsEffect: false } method ? Known.GetOrAdd(method, Read, machine) : null;

    /// <param name="result">All but the value.</param>
    /// <param name="value">In the layout of <see cref="Value"/>. Only a success has one.</param>
    public byte[] Encode(AskResult result, ReadOnlySpan<byte> value)
    {
        List<byte> output = [];
        foreach (LayoutMember member in _result.Members)
        {
            ReadOnlySpan<byte> bytes = member.Name switch
            {
                nameof(result.Id) => result.Id.ToByteArray(),
                nameof(result.Outcome) => Number((int)result.Outcome),
                nameof(result.Code) => Text(result.Code),
                nameof(result.Error) => Text(result.Error),
                _ when result.Succeeded => _isWrapped ? (byte[])[1, .. value] : value,
                _ => member.Layout.Zero() ?? [Layout.NullHeader],
            };
            output.AddRange(bytes);
        }

        return [.. output];
    }

    /// <summary>The id in what <see cref="Encode"/> has written. The value comes after it.</summary>
    public Guid ReadId(ReadOnlySpan<byte> arguments)
    {
        foreach (LayoutMember member in _result.Members.TakeWhile(member => member.Name != nameof(AskResult.Id)))
        {
            int length = member.Name == nameof(AskResult.Outcome) ? 0 : BinaryPrimitives.ReadInt32LittleEndian(arguments);
            arguments = arguments[(sizeof(int) + Math.Max(length, 0))..];
        }

        return new Guid(arguments[..Unsafe.SizeOf<Guid>()]);
    }

    private static ReplyLayout? Read(MethodContract method, MachineContract machine) =>
        machine.Sheet?.Find(LineKind.Command, method.Name) is { } line
        && new LayoutReader(machine.Schema, machine.Schema).Arguments(line).Members is [{ Layout: var result }, .. var others]
        && result.Type.StartsWith(TypeName, StringComparison.Ordinal) && others.All(other => other.IsAppended)
            ? new ReplyLayout(result)
            : null;

    private static byte[] Text(string? text) =>
        text is null ? Number(-1) : [.. Number(Encoding.UTF8.GetByteCount(text)), .. Encoding.UTF8.GetBytes(text)];

    private static byte[] Number(int number)
    {
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, number);
        return bytes;
    }
}
