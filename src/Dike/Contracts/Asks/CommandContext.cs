using Dike.Wire;

namespace Dike;

// Messages whose outcome comes back as a command.
public sealed partial class CommandContext
{
    /// <summary>The requests that this command has made so far, in its order, for unit tests.</summary>
    public IReadOnlyList<AskedCall> Asked =>
        [.. Requests.Where(one => one.ReplyCommand is not null).Select(one => new AskedCall(one.Id, one.AsSent(), one.ReplyCommand!, one.Timeout))];

    /// <summary>
    /// Like <see cref="Send{T}"/>, and the value, rejection, failure or timeout comes back as a command on this key, exactly once:
    /// <c>context.Ask&lt;Stock&gt;(sku, nameof(Reserved)).Reserve(3)</c>. Other commands run on this key meanwhile.
    /// </summary>
    /// <typeparam name="T">The target's class.</typeparam>
    /// <param name="key">The target's key.</param>
    /// <param name="reply">The wire name of an internal command of this machine that takes an <see cref="AskResult{T}"/>.</param>
    /// <param name="timeout">How long to wait. Default: without an end. A timeout does not cancel the request.</param>
    /// <param name="ring">The target's ring, as for <see cref="Send{T}"/>.</param>
    /// <returns>What has the target's commands as methods. Each returns the new request's id.</returns>
    public AskTarget<T> Ask<T>(string key, string reply, TimeSpan? timeout = null, string? ring = null)
        where T : class
    {
        ArgumentException.ThrowIfNullOrEmpty(reply);
        return new AskTarget<T>(this, new Schedule<T>(this, RequestKind.Message, (ring, key)) { Reply = (reply, timeout) });
    }

    /// <summary>Keeps the arguments of the last request as they were given, for <see cref="Asked"/>.</summary>
    internal void ShowArguments<T>(T arguments)
    {
        if (_desk is null && arguments is not ValueTuple)
        {
            _requests![^1] = _requests[^1] with { Values = arguments };
        }
    }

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
            ReplyTag = Contract is { } own ? FindReplyCommand(own, replyCommand) : 0,
            Timeout = timeout,
        };
        _neededLevel = Math.Max(_neededLevel, FeatureLevels.Background);
        _requestedBytes += arguments.Length;
        (_requests ??= []).Add(request);
        return request.Id;
    }

    private static uint FindReplyCommand(MachineContract own, string name) =>
        own.Methods.FirstOrDefault(one => one.Name == name) is { IsInternal: true } command && ReplyLayout.Of(own, command.Tag) is not null
            ? command.Tag
            : throw new InvalidOperationException(
                $"{own.Name}.{name} cannot take a reply. Pass the wire name of a [Command(Internal = true)] that takes one AskResult.");
}
