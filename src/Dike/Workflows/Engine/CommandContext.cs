using Dike.Workflows;

namespace Dike;

// What a workflow needs to write a request at one point of a replay, and to make it only if the replay holds.
public sealed partial class CommandContext
{
    /// <summary>Whether this command has started a step of its key's workflow, whose outcome needs that key.</summary>
    internal bool HasStartedWorkflowStep { get; set; }

    /// <summary>Null unless the replica keeps suspended runs for this command.</summary>
    internal RunHandover? Handover { get; init; }

    /// <summary>Whether it only serves <see cref="Capture"/>. Its effects need no ids, because the engine gives them those of their steps.</summary>
    private bool IsScratch { get; init; }

    /// <summary>The one request that an action makes. It has no effect until it is passed to <see cref="Leave"/>.</summary>
    internal static CommandRequest Capture(Action<CommandContext> action)
    {
        var scratch = new CommandContext("", 0, "", 1, 1, default, 0, default) { IsScratch = true };
        action(scratch);
        return scratch.Requests[0];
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
}
