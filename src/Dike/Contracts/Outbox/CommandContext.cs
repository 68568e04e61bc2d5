using System.Globalization;
using Dike.Wire;

namespace Dike;

// What a command leaves for its group's outbox.
public sealed partial class CommandContext
{
    private List<CommandRequest>? _requests;
    private int _requestedBytes;
    private int _neededLevel;

    /// <summary>Where the command comes from if it is a message; otherwise null.</summary>
    public DikeSender? Sender { get; internal init; }

    /// <summary>The messages that this command has sent so far, in its order, for unit tests.</summary>
    public IReadOnlyList<SentCall> Sent =>
        [.. RequestsOf(RequestKind.Message).Where(sent => sent.ReplyCommand is null).Select(sent => sent.AsSent())];

    /// <summary>The effects that this command has started so far, in its order, for unit tests.</summary>
    public IReadOnlyList<StartedEffect> Started =>
        [.. RequestsOf(RequestKind.Effect).Select(one => new StartedEffect(one.Id, one.Method.Name, one.Values) { Options = one.Options })];

    /// <summary>The timers that this command has cancelled so far, for unit tests. Their delay is zero.</summary>
    public IReadOnlyList<ScheduledCall> Cancelled =>
        [.. RequestsOf(RequestKind.Cancellation).Select(timer => new ScheduledCall(timer.Method.Name, timer.Values, TimeSpan.Zero))];

    /// <summary>The ids of the effects that this command has cancelled so far, for unit tests. Null stands for all of the key's.</summary>
    public IReadOnlyList<Guid?> CancelledEffects =>
    [
        .. Requests.Where(request => request.Kind is RequestKind.EffectCancellation or RequestKind.Erasure)
            .Select(request => request.Id == Guid.Empty ? (Guid?)null : request.Id),
    ];

    internal IReadOnlyList<CommandRequest> Requests => _requests ?? (IReadOnlyList<CommandRequest>)[];

    /// <summary>Null in a unit test.</summary>
    internal string? Ring { get; init; }

    internal int Group { get; init; }

    /// <summary>The feature level of the group.</summary>
    internal int Level { get; init; } = FeatureLevels.Newest;

    /// <summary>Whether the command has used something that its group cannot log yet.</summary>
    internal bool LacksLevel => _neededLevel > Level;

    /// <summary>A context for unit tests of a command that arrives as a message.</summary>
    /// <param name="sender">Its <see cref="Sender"/>.</param>
    /// <param name="key">The key that gets the message.</param>
    /// <param name="time">Log time. Default: the Unix epoch.</param>
    /// <returns>A context with the defaults of <see cref="ForTest"/> otherwise.</returns>
    public static CommandContext ForTestMessage(DikeSender sender, string key = "key", DateTimeOffset? time = null) =>
        new("Test", 0, key, 1, 1, time ?? DateTimeOffset.UnixEpoch, 1, default) { Sender = sender };

    /// <summary>
    /// Sends a command to a key of any machine: <c>context.Send&lt;Account&gt;(to).Deposit(amount)</c>. It leaves only if this command
    /// succeeds. It then runs exactly once, after the earlier messages between the two keys. If it rejects or throws, it becomes a dead letter.
    /// </summary>
    /// <typeparam name="T">The target's class.</typeparam>
    /// <param name="key">The target's key.</param>
    /// <param name="ring">The target's ring. Default: this command's ring for its own machine, otherwise the one named after the machine.</param>
    /// <returns>What has the target's commands as methods. By itself it sends nothing.</returns>
    /// <exception cref="ArgumentException">The key or the ring's name is invalid.</exception>
    public Schedule<T> Send<T>(string key, string? ring = null)
        where T : class
    {
        RequireTarget(key, ring);
        return new Schedule<T>(this, RequestKind.Message, (ring, key));
    }

    /// <summary>Starts an <see cref="EffectAttribute">effect</see> if this command succeeds: <c>context.Start(this).Charge(cents)</c>.</summary>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <param name="machine">The machine whose command this is: <c>this</c>.</param>
    /// <returns>What has the machine's effects as methods. Each returns the new effect's id.</returns>
    public EffectStarter<T> Start<T>(T machine)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(machine);
        return new EffectStarter<T>(this);
    }

    /// <summary>Starts an effect with options for this call: <c>context.Start(this, new() { MaxAttempts = 3 }).Charge(cents)</c>.</summary>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <param name="machine">The machine whose command this is: <c>this</c>.</param>
    /// <param name="options">They replace those of the effect's attribute.</param>
    /// <returns>What has the machine's effects as methods. Each returns the new effect's id.</returns>
    public EffectStarter<T> Start<T>(T machine, DikeEffectOptions options)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(machine);
        ArgumentNullException.ThrowIfNull(options);
        return new EffectStarter<T>(this, options);
    }

    /// <summary>
    /// Cancels this key's timers and its schedule with the same command and equal arguments, if this command succeeds:
    /// <c>context.Cancel(this).Expire(lease)</c>. A schedule with <c>perArguments: false</c> ends whatever its arguments are.
    /// </summary>
    /// <remarks>Arguments are compared member by member. Numbers and times compare as in .NET, so 10.5m equals 10.50m.</remarks>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <param name="machine">The machine whose command this is: <c>this</c>.</param>
    /// <returns>What has the machine's commands as methods. By itself it cancels nothing.</returns>
    public Schedule<T> Cancel<T>(T machine)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(machine);
        return new Schedule<T>(this, RequestKind.Cancellation, default);
    }

    /// <summary>
    /// Cancels an effect that this state has started, if this command succeeds. It is not tried again, and its result command does not run.
    /// An attempt that is under way has its token cancelled, but may still reach the service.
    /// With the id of a request it ends the waiting: the request still runs, and its reply command does not.
    /// </summary>
    /// <param name="id">What <see cref="Start{T}(T)"/> returned. Nothing happens if no such effect is pending.</param>
    public void CancelEffect(Guid id)
    {
        if (id != Guid.Empty)
        {
            RequestCancellation(id);
        }
    }

    /// <summary>Cancels all effects and requests that this key has started so far, as <see cref="CancelEffect"/> cancels one.</summary>
    public void CancelAllEffects() => RequestCancellation(Guid.Empty);

    /// <summary>
    /// Lets no further attempt of an effect begin, if this command succeeds. Its result command still runs once: with the outcome of the running
    /// attempt, or else with <see cref="EffectErrors.Stopped"/>. Nothing happens if the effect has ended, or the id is that of a request.
    /// </summary>
    /// <param name="id">The effect's id.</param>
    /// <param name="interrupts">Whether the running attempt has its token cancelled. The node waits for its end in either case.</param>
    internal void StopEffect(Guid id, bool interrupts) =>
        RequestEnd(RequestKind.EffectStop, id, FeatureLevels.StoppedEffects, interrupts ? EffectStop.Attempt : EffectStop.Retries);

    internal CommandRequest Request<T>(
        RequestKind kind,
        MachineContract machine,
        MethodContract method,
        T arguments,
        Encode<T> encode,
        (string? Ring, string Key) to = default,
        DikeEffectOptions? options = null)
    {
        byte[] bytes = EncodedArguments.Of(arguments, encode, machine.HasPackables);
        Check(kind, machine, method, bytes);
        var request = new CommandRequest(kind, machine, method, bytes, arguments is ValueTuple ? null : arguments)
        {
            To = (RingOf(machine, to.Ring), to.Key ?? ""),
            Id = kind == RequestKind.Effect && !IsScratch ? NextEffectId(method, bytes) : default,
            Options = options,
        };
        if (kind == RequestKind.Cancellation)
        {
            DropTimers(request);
        }

        _neededLevel = Math.Max(_neededLevel, options is null ? FeatureLevels.Outbox : FeatureLevels.EffectControl);
        _requestedBytes += bytes.Length;
        (_requests ??= []).Add(request);
        return request;
    }

    private static void RequireTarget(string key, string? ring)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (KeyRing.Invalid(key) is { } wrongKey)
        {
            throw IllegalKeys.Error(wrongKey, nameof(key));
        }

        if (ring is not null && KeyRing.Invalid(ring) is not null)
        {
            throw new ArgumentException("No ring can have this name.", nameof(ring));
        }
    }

    private string RingOf(MachineContract machine, string? chosen) => chosen ?? (machine.Name == Kind ? Ring : null) ?? machine.Name;

    private void RequestCancellation(Guid id) => RequestEnd(RequestKind.EffectCancellation, id, FeatureLevels.Background, EffectStop.None);

    private void RequestEnd(RequestKind kind, Guid id, int level, EffectStop stop)
    {
        if (_frozen || Requests.Count >= CommandRequest.MaxCount)
        {
            throw new InvalidOperationException(_frozen
                ? "The command has been applied: effects are cancelled by the handler, not by its reply delegate."
                : "One command may leave 10,000 messages, effects, events and cancellations. Use CancelAllEffects().");
        }

        _neededLevel = Math.Max(_neededLevel, level);
        (_requests ??= []).Add(new(kind, null, CommandRequest.NoMethod, [], null) { Id = id, To = ("", ""), Stop = stop });
    }

    private IEnumerable<CommandRequest> RequestsOf(RequestKind kind) => Requests.Where(request => request.Kind == kind);

    private void DropTimers(CommandRequest like) => _timers?.RemoveAll(timer =>
        timer.Method == like.Method.Tag && (timer.Every is { IgnoresArguments: true } || HasArgumentsOf(like, timer.Arguments)));

    private bool HasArgumentsOf(CommandRequest like, byte[] arguments) => Level >= FeatureLevels.EqualArguments
        ? like.Machine!.ArgumentEquality.AreEqual(like.Method.Tag, arguments, like.Arguments)
        : arguments.AsSpan().SequenceEqual(like.Arguments);

    private void Check(RequestKind kind, MachineContract machine, MethodContract method, byte[] arguments)
    {
        string? refusal = _frozen ? "the command has been applied. Do it in the handler, not in its reply delegate"
            : kind != RequestKind.Message && _desk is not null && machine.Name != Kind ? $"this command is of '{Kind}'. Send that machine a message"
            : Requests.Count >= CommandRequest.MaxCount || arguments.Length > CommandRequest.MaxBytes - _requestedBytes
                ? "one command may leave 10,000 messages, effects, events and cancellations of 4 MiB in all. Continue in a message to this key"
            : machine.Check(method.Tag, arguments) == Fit.No ? "an argument is null whose type does not allow it"
            : null;
        if (refusal is not null)
        {
            string verb = kind == RequestKind.Message ? "sent"
                : kind == RequestKind.Effect ? "started"
                : kind == RequestKind.Event ? "published"
                : "cancelled";
            throw new InvalidOperationException($"{machine.Name}.{method.Name} cannot be {verb}: {refusal}.");
        }
    }

    /// <summary>
    /// Indexes repeat when a backup is restored twice, and groups shared seeds in the logs of 0.4, so neither alone would do. Only earlier effects
    /// of the same method count, so that an edited handler which replays the command gets the same id.
    /// </summary>
    /// <remarks>A held command may run again after a restore, at another slot and on another state, so only its origin and the call count.</remarks>
    private Guid NextEffectId(MethodContract method, byte[] arguments) => HeldOrigin is null
        ? NextId(method, $"{_requests?.FindLast(earlier => ReferenceEquals(earlier.Method, method))?.Id}")
        : (_effectIds ??= new(this)).NextEffectId(method.Tag, arguments);

    private Guid NextId(MethodContract method, string previous)
    {
        string origin = string.Create(CultureInfo.InvariantCulture, $"{_seed} {Index} {Time.UtcTicks} {Group} {method.Tag} {previous} {Key}");
        return IdFrom(origin, Secret);
    }
}
