using Dike.Workflows;

namespace Dike;

// What a workflow needs to write a request at one point of a replay, and to make it only if the replay holds.
public sealed partial class CommandContext
{
    private List<(TimerRequest Command, string Reason)>? _deadLetters;

    /// <summary>The commands of this key that this command turns into dead letters. An erasure takes them along.</summary>
    internal IReadOnlyList<(TimerRequest Command, string Reason)> DeadLetters =>
        (IsErased ? null : _deadLetters) ?? (IReadOnlyList<(TimerRequest, string)>)[];

    /// <summary>Tells whether a key has a timer, an effect or a request, which a deletion would cut off. Null outside a replica.</summary>
    internal Func<string, bool>? HasPendingWork { get; init; }

    /// <summary>Tells whether a key has work for which its expiry waits. Null outside a replica, and in a rollback.</summary>
    internal Func<string, bool>? DelaysExpiry { get; init; }

    /// <summary>Whether this command has turned a signal into a dead letter.</summary>
    internal bool HasLeftSignals => _deadLetters is not null;

    /// <summary>Whether this command has started a step of its key's workflow, whose outcome needs that key.</summary>
    internal bool HasStartedWorkflowStep { get; set; }

    /// <summary>Null unless the group has refused an earlier run of this command.</summary>
    internal CommandRefusals? Refusals { get; init; }

    /// <summary>Null unless the replica keeps suspended runs for this command.</summary>
    internal RunHandover? Handover { get; init; }

    /// <summary>The batch's secret stands for level 7, because a command that an undo runs again knows only its batch.</summary>
    /// <remarks>A unit test has neither a secret nor a ring.</remarks>
    internal bool HasScopes => Secret is not null || Ring is null;

    /// <summary>False while the command must do with unread signals what release 0.5 does.</summary>
    internal bool KeepsSignals => Level >= Wire.FeatureLevels.KeptSignals && HasScopes;

    /// <summary>Whether it only serves <see cref="Capture"/>. Its effects need no ids, because the engine gives them those of their steps.</summary>
    private bool IsScratch { get; init; }

    /// <summary>The one request that an action makes. It has no effect until it is passed to <see cref="Leave"/>.</summary>
    internal static CommandRequest Capture(Action<CommandContext> action)
    {
        CommandContext scratch = NewScratch();
        action(scratch);
        return scratch.Requests[0];
    }

    /// <summary>Makes a dead letter of the command that an action schedules. No limit applies, because its bytes only leave the state.</summary>
    internal void LeaveDeadLetter(Action<CommandContext> schedule, string reason)
    {
        CommandContext scratch = NewScratch();
        schedule(scratch);
        (_deadLetters ??= []).Add((scratch.Timers[0], reason));
    }

    /// <summary>An id that no command at another slot, or in another group, has.</summary>
    internal Guid UniqueId() => NextId(CommandRequest.NoMethod, $"{NewGuid()}");

    internal void RequireLevel(int level) => _neededLevel = Math.Max(_neededLevel, level);

    internal void SetOriginOfLastRequest(IdSecret? origin) => _requests![^1] = _requests[^1] with { Origin = origin };

    internal void Leave(CommandRequest request, string? ring)
    {
        Check(request.Kind, request.Machine!, request.Method, request.Arguments);
        if (request.Options is not null)
        {
            RequireLevel(Wire.FeatureLevels.EffectControl);
        }

        _requestedBytes += request.Arguments.Length;
        (_requests ??= []).Add(request with { To = (RingOf(request.Machine!, ring), request.To.Key) });
    }

    private static CommandContext NewScratch() => new("", 0, "", 1, 1, default, 0, default) { IsScratch = true };
}
