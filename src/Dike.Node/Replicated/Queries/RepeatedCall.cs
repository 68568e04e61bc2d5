using System.Text;
using Dike.Client;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// A call that meets a result which was stored in another layout. Only the answering node converts, so nothing replicated depends on it.
/// </summary>
internal sealed class RepeatedCall(Call call, RecordTable table)
{
    /// <summary>Whether it is the call that has the result, compared in the layout of that call. Null if that cannot be told.</summary>
    public bool? Repeats(StoredResult first)
    {
        bool hasChanged = false;
        try
        {
            // Lenient, because a retry by the new build may fill a member that the first call could not have.
            ReadOnlyMemory<byte> arguments = MachineCalls.Rewrite(call.Machine, new(call.Method, call.Key, call.Arguments), (machine, step) =>
            {
                if (Sides(first.PrintLayout, machine, step) is not var (was, now, method))
                {
                    // A command that the first call's build lacked may be one of that build's under a new name.
                    hasChanged = true;
                    return step.Arguments;
                }

                ValueConverter? converter = ValueConverter.ForArguments(now, was, method, isLenient: true);
                hasChanged |= converter is not null || ValueConverter.ForArguments(was, now, method) is not null;
                return converter?.Convert(step.Arguments.Span) ?? step.Arguments;
            });

            // The first call may have filled a member that this layout lacks, so another print proves nothing.
            return CallFingerprint.Of(call with { Arguments = arguments }) == first.Print ? true : hasChanged ? null : false;
        }
        catch (MigrationException)
        {
            return null;
        }
    }

    /// <summary>The value of a successful command in this node's layout.</summary>
    /// <exception cref="MigrationException">It cannot be converted.</exception>
    public ReadOnlyMemory<byte> ValueOf(StoredResult result)
    {
        List<ValueConverter?> converters = [];
        MachineCalls.Rewrite(call.Machine, new(call.Method, call.Key, call.Arguments), (machine, step) =>
        {
            converters.Add(Sides(result.ValueLayout, machine, step) is var (was, now, method) ? ValueConverter.ForResult(was, now, method) : null);
            return step.Arguments;
        });
        return call.Method == TransactionPart.Tag
            ? CallTranslation.ConvertValues(result.Value.Span, converters)
            : converters[0]?.Convert(result.Value.Span) ?? result.Value;
    }

    /// <summary>Null unless both the stored layout and this node describe the command.</summary>
    private (MachineSchema Was, MachineSchema Now, string Method)? Sides(ulong layout, string machine, TransactionStep step)
    {
        string stored = table.Layouts.Find(layout)
            ?? throw new MigrationException("It was replayed by another build, or a partition has lost its values, so its layout is not known.");
        DescribedParts.Strip(call.Method, call.Arguments.Span, out ReadOnlySpan<byte> current);
        return MachineCalls.Of(stored, machine, table.Type) is { } was && was.Find(step.Method) is { } method
            && MachineCalls.Of(Encoding.UTF8.GetString(current), machine, table.Type) is { } now
            ? (was.Schema, now.Schema, method.Name)
            : null;
    }
}
