using System.Buffers.Binary;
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

    /// <summary>Empty if all parts are for the coordinator's machine. Any other needs <see cref="FeatureLevels.Revisions"/>.</summary>
    public string Describe(BeginTransaction begin, string machine)
    {
        SortedSet<string>? signatures = null;
        foreach (TransactionPart part in begin.Parts)
        {
            foreach (TransactionStep step in part.Address.Machine == machine ? [] : part.Steps)
            {
                signatures ??= new(StringComparer.Ordinal);
                signatures.Add(SignatureOf(part.Address.Machine, step.Method));
            }
        }

        return signatures is null ? "" : string.Concat(signatures);
    }

    private string SignatureOf(string machine, uint tag) =>
        findMachine(machine)?.Contract is { Sheet: not null } contract && contract.Find(tag) is { } method
            ? contract.Schema.Excerpt(method.Name)
            : "";
}
