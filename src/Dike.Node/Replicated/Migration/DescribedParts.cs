using System.Buffers.Binary;
using System.Text;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Adds to a transaction the signatures of its commands for other machines. A group's revision describes only its own machine, so without them
/// a later leader would take those parts, and their values, to have the layout of its own build. Owned by the shard.
/// </summary>
internal sealed class DescribedParts(Func<string, MachineType?> findMachine)
{
    /// <summary>Splits checked arguments into those that the caller sent, and the layout that a node has added, if any.</summary>
    public static ReadOnlySpan<byte> Strip(uint method, ReadOnlySpan<byte> arguments, out ReadOnlySpan<byte> layout)
    {
        const int Head = sizeof(byte) + sizeof(int);
        arguments = method == TransactionPart.Tag ? CommitPlan.Strip(arguments) : arguments;
        bool isDescribed = method == TransactionPart.Tag && arguments is [(byte)SystemCommandKind.Described, ..];
        layout = isDescribed ? arguments.Slice(Head, BinaryPrimitives.ReadInt32LittleEndian(arguments[1..])) : [];
        return isDescribed ? arguments[(Head + layout.Length)..] : arguments;
    }

    /// <summary>Needs <see cref="FeatureLevels.Revisions"/>.</summary>
    public Call Describe(Call transaction)
    {
        try
        {
            if (IsOfOneMachine(transaction))
            {
                return transaction;
            }

            var begin = (BeginTransaction)SystemCommand.Decode(transaction.Arguments.Span);
            string layout = string.Concat(begin.Parts.Where(part => part.Address.Machine != transaction.Machine)
                .SelectMany(part => part.Steps, (part, step) => SignatureOf(part.Address.Machine, step.Method))
                .Distinct().Order(StringComparer.Ordinal));
            return layout.Length == 0 ? transaction : transaction with { Arguments = (begin with { Layout = layout }).Encode() };
        }
        catch (InvalidFrameException)
        {
            // The group refuses it, and says why.
            return transaction;
        }
    }

    /// <summary>Most are, and this decodes nothing.</summary>
    private static bool IsOfOneMachine(Call transaction)
    {
        var reader = new WireReader(transaction.Arguments.Span[1..]);
        for (int parts = reader.Int32(); parts > 0; parts--)
        {
            reader.Span();
            if (!Ascii.Equals(reader.Span(), transaction.Machine))
            {
                return false;
            }

            reader.Span();
            for (int steps = reader.Int32(); steps > 0; steps--)
            {
                reader.UInt32();
                reader.Span();
                reader.Span();
            }
        }

        return true;
    }

    private string SignatureOf(string machine, uint tag) =>
        findMachine(machine)?.Contract is { Sheet: not null } contract && contract.Find(tag) is { } method
            ? contract.Schema.Excerpt(method.Name)
            : "";
}
