using System.IO.Hashing;
using System.Runtime.InteropServices;
using Dike.Wire;

namespace Dike;

/// <summary>
/// Derives origins and ids for what one command leaves, in its order. They follow from the command's origin and the call, and from no slot, time
/// or group, so a command that runs again after a restore gets them again. The results are replicated, so only a feature level may change them.
/// </summary>
internal sealed class WorkOrigins(CommandContext context)
{
    private Dictionary<UInt128, int>? _counts;

    /// <summary>Hashed, so never reused.</summary>
    private enum Kind
    {
        Timer = 1,
        Schedule = 2,
        Message = 3,
        Effect = 4,
    }

    /// <summary>The delay is left out, because that of a fixed time depends on when the command runs.</summary>
    public IdSecret? Of(in TimerRequest timer) => Next(timer.Every is null ? Kind.Timer : Kind.Schedule, timer.Method, timer.Arguments, ("", ""));

    /// <summary>Null for an event or a cancellation, which runs no command.</summary>
    public IdSecret? Of(CommandRequest request)
    {
        if (request.Kind is not (RequestKind.Message or RequestKind.Effect) || context.Level < FeatureLevels.Origins)
        {
            return null;
        }

        if (request.Origin is { } chosen)
        {
            return chosen;
        }

        if (request.Kind == RequestKind.Effect)
        {
            return Next(Kind.Effect, request.Method.Tag, request.Arguments, ("", ""));
        }

        // Replicas of one revision may differ in the method and the arguments of another machine's command.
        return request.Machine!.Name == context.Kind
            ? Next(Kind.Message, request.Method.Tag, request.Arguments, request.To)
            : Next(Kind.Message, 0, [], request.To);
    }

    /// <summary>The id of an effect of a command that has a <see cref="CommandContext.HeldOrigin"/>.</summary>
    public Guid NextEffectId(uint method, ReadOnlySpan<byte> arguments)
    {
        UInt128 call = HashOf(Kind.Effect, method, arguments, ("", ""));
        return context.HeldOrigin!.EffectIdOf(call, Count(call));
    }

    private static UInt128 HashOf(Kind kind, uint method, ReadOnlySpan<byte> arguments, (string Ring, string Key) to)
    {
        ulong seed = XxHash3.HashToUInt64(MemoryMarshal.AsBytes(to.Ring.AsSpan()), ((long)kind << 32) | method);
        seed = XxHash3.HashToUInt64(MemoryMarshal.AsBytes(to.Key.AsSpan()), (long)seed);
        return XxHash128.HashToUInt128(arguments, (long)seed);
    }

    private IdSecret? Next(Kind kind, uint method, ReadOnlySpan<byte> arguments, (string Ring, string Key) to)
    {
        if (context.Level < FeatureLevels.Origins || context.Origin is not { } origin)
        {
            return null;
        }

        // No restore repeats a command with a fresh origin. Without its arguments, an edited handler that replays it leaves the same origins.
        UInt128 call = HashOf(kind, method, context.HeldOrigin is null ? [] : arguments, to);
        return origin.OriginOf(call, Count(call));
    }

    private int Count(UInt128 call) => CollectionsMarshal.GetValueRefOrAddDefault(_counts ??= [], call, out _)++;
}
