using Dike.Wire;

namespace Dike;

// Messages whose outcome comes back as a command.
public sealed partial class CommandContext
{
    /// <param name="machine">The target's machine.</param>
    /// <param name="method">Its command.</param>
    /// <param name="arguments">The serialized arguments.</param>
    /// <param name="to">The target.</param>
    /// <param name="replyCommand">The wire name of an internal command of the asking machine.</param>
    /// <param name="timeout">Null to wait without an end.</param>
    internal Guid Ask(
        MachineContract machine, MethodContract method, byte[] arguments, (string? Ring, string Key) to, string replyCommand, TimeSpan? timeout)
    {
        RequireTarget(to.Key, to.Ring);
        if (timeout <= TimeSpan.Zero || timeout > LongestDelay)
        {
            throw new ArgumentOutOfRangeException(nameof(timeout), timeout, "A timeout is positive and at most 3,650 days. Pass null for none.");
        }

        Check(RequestKind.Message, machine, method, arguments);
        Guid? previous = _requests?.FindLast(earlier => earlier.ReplyCommand is not null && earlier.Method.Tag == method.Tag)?.Id;
        var request = new CommandRequest(RequestKind.Message, machine, method, arguments, null)
        {
            To = (RingOf(machine, to.Ring), to.Key),
            Id = NextId(method, $"ask{previous}"),
            ReplyCommand = replyCommand,
            Timeout = timeout,
        };
        _neededLevel = FeatureLevels.Background;
        _requestedBytes += arguments.Length;
        (_requests ??= []).Add(request);
        return request.Id;
    }
}
