using System.Buffers;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Converts calls for a node of another build, which reads and answers only in its own layout.</summary>
internal static class CallTranslation
{
    /// <summary>The request as the node reads it. It is the same object if neither arguments nor values need a conversion.</summary>
    /// <exception cref="MigrationException">The node cannot take the call.</exception>
    public static KeyedRequest ToNode(KeyedRequest request, BuildContracts node) =>
        request.Plan is { } plan ? ToNode(request, plan, node)
        : request.WantsLayout ? request with { Arguments = FitOf(request, node)?.Arguments?.Convert(request.Arguments.Span) ?? request.Arguments }
        : FitOf(request, node) is { } fit ? request with { Arguments = fit.ToNode(request.Arguments) }
        : request;

    /// <summary>The value of a successful answer, as the caller reads it.</summary>
    /// <exception cref="MigrationException">It cannot be converted.</exception>
    /// <exception cref="InvalidFrameException">It is malformed.</exception>
    public static ReadOnlyMemory<byte> ToCaller(KeyedRequest request, BuildContracts node, ReadOnlyMemory<byte> value) =>
        request.Plan is { } plan ? ConvertValues(value.Span, plan.Commands.Select(command => FitOf(command, node)?.Result))
        : request.WantsLayout ? WithLayout(node.SchemaOf(request.Machine), value)
        : FitOf(request, node)?.Result is not { } converter ? value
        : request.Aim?.Scan is { } scan ? ConvertScan(value.Span, scan.Kind == ScanKind.Values, converter)
        : converter.Convert(value.Span);

    /// <summary>Converts the values of a transaction, which has one for each command or none at all.</summary>
    public static ReadOnlyMemory<byte> ConvertValues(ReadOnlySpan<byte> values, IEnumerable<ValueConverter?> converters)
    {
        var reader = new WireReader(values);
        var output = new ArrayBufferWriter<byte>();
        foreach (ValueConverter? converter in values.IsEmpty ? [] : converters)
        {
            byte[] value = reader.Bytes(int.MaxValue);
            new WireWriter(output).Bytes(converter?.Convert(value) ?? value);
        }

        return output.WrittenMemory;
    }

    private static ReadOnlyMemory<byte> WithLayout(MachineSchema schema, ReadOnlyMemory<byte> value) => Payloads.Encode(writer =>
    {
        writer.String(schema.Text);
        writer.Bytes(value.Span);
    });

    private static CallFit? FitOf(KeyedRequest request, BuildContracts node) => request.Schema is { } own ? node.FitOf(own, request.Method) : null;

    private static KeyedRequest ToNode(KeyedRequest request, TransactionPlan plan, BuildContracts node)
    {
        // The coordinator passes each part on as if it had its own layout, so it must have every machine.
        if (node.Find(request.Machine) is not null
            && plan.Commands.FirstOrDefault(command => command.Schema is not null && node.Find(command.Machine) is null) is { } foreign)
        {
            throw new MigrationException($"the build of node '{node.Node}' has no machine {foreign.Machine}");
        }

        return plan.Commands.All(command => FitOf(command, node) is null)
            ? request
            : request with { Arguments = plan.Encode(command => ToNode(command, node).ToStep()) };
    }

    /// <summary>See <see cref="ScanKind"/> for the bytes.</summary>
    private static ReadOnlyMemory<byte> ConvertScan(ReadOnlySpan<byte> value, bool isPage, ValueConverter converter)
    {
        var reader = new WireReader(value);
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        while (isPage ? reader.Peek() != 0 : reader.Remaining > 0)
        {
            if (isPage)
            {
                writer.Bool(reader.Bool());
            }

            writer.Bytes(reader.Bytes(int.MaxValue));
            writer.Bytes(converter.Convert(reader.Bytes(int.MaxValue)));
        }

        writer.Raw(value[^reader.Remaining..]);
        return output.WrittenMemory;
    }
}
