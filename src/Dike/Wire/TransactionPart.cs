using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Dike.Wire;

/// <summary>One command of a transaction.</summary>
internal sealed record TransactionStep(uint Method, string Key, ReadOnlyMemory<byte> Arguments)
{
    /// <summary>The most commands of one transaction.</summary>
    public const int MaxCount = 256;

    public static void WriteAll(WireWriter writer, ImmutableArray<TransactionStep> steps)
    {
        writer.Int32(steps.Length);
        foreach (TransactionStep step in steps)
        {
            step.Write(writer);
        }
    }

    public void Write(WireWriter writer)
    {
        writer.UInt32(Method);
        writer.String(Key);
        writer.Bytes(Arguments.Span);
    }

    /// <exception cref="InvalidFrameException">There is none, or one is no command for a key.</exception>
    public static ImmutableArray<TransactionStep> ReadAll(ref WireReader reader, string likelyKey = "")
    {
        var steps = new TransactionStep[reader.Count(3 * sizeof(uint), MaxCount)];
        for (int index = 0; index < steps.Length; index++)
        {
            steps[index] = new TransactionStep(reader.UInt32(), reader.String(KeyRing.MaxKeyBytes, likelyKey), reader.Bytes(int.MaxValue));
            if ((steps[index].Method == TransactionPart.Tag ? "it is a transaction itself" : KeyRing.Invalid(steps[index].Key)) is { } wrong)
            {
                throw new InvalidFrameException($"command {index} of a part: {wrong}");
            }
        }

        return steps.Length > 0 ? ImmutableCollectionsMarshal.AsImmutableArray(steps) : throw new InvalidFrameException("a part has no command");
    }
}

/// <summary>How a client finds a group: by a key that it holds.</summary>
internal sealed record GroupAddress(string Ring, string Machine, string Key)
{
    // Shared without a lock: whichever name a thread finds here is compared with its bytes.
    private static string s_lastRing = "", s_lastMachine = "";

    /// <exception cref="InvalidFrameException">No call can go there.</exception>
    public static GroupAddress Read(ref WireReader reader)
    {
        var address = new GroupAddress(reader.Name(ref s_lastRing), reader.Name(ref s_lastMachine), reader.String(KeyRing.MaxKeyBytes));
        string? wrong = FrameLimits.InvalidName(address.Ring, "ring name") ?? FrameLimits.InvalidName(address.Machine, "machine name") ?? KeyRing.Invalid(address.Key);
        return wrong is null ? address : throw new InvalidFrameException(wrong);
    }

    public void Write(WireWriter writer)
    {
        writer.String(Ring);
        writer.String(Machine);
        writer.String(Key);
    }

    public override string ToString() => $"the group of key '{ErrorText.ShortKey(Key)}' in ring '{Ring}'";
}

/// <summary>The commands of a transaction that one group runs, in the caller's order.</summary>
internal sealed record TransactionPart(GroupAddress Address, ImmutableArray<TransactionStep> Steps)
{
    /// <summary>The number that no method has. The arguments of a call with it are a message about a transaction.</summary>
    public const uint Tag = MachineContract.TransactionTag;

    /// <summary>What such a call is sent as if it changes something.</summary>
    public static MethodContract Command { get; } = new(Tag, "Transact", IsQuery: false, Consistency.Linearizable, "");

    /// <summary>What it is sent as if it only asks.</summary>
    public static MethodContract Question { get; } = Command with { IsQuery = true };

    public static void WriteAll(WireWriter writer, ImmutableArray<TransactionPart> parts)
    {
        writer.Int32(parts.Length);
        foreach (TransactionPart part in parts)
        {
            part.Address.Write(writer);
            TransactionStep.WriteAll(writer, part.Steps);
        }
    }

    /// <exception cref="InvalidFrameException">The bytes are no parts.</exception>
    public static ImmutableArray<TransactionPart> ReadAll(ref WireReader reader)
    {
        var parts = new TransactionPart[reader.Count(4 * sizeof(uint), TransactionStep.MaxCount)];
        for (int index = 0; index < parts.Length; index++)
        {
            var address = GroupAddress.Read(ref reader);
            parts[index] = new TransactionPart(address, TransactionStep.ReadAll(ref reader, address.Key));
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(parts);
    }
}
