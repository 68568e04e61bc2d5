using System.Buffers.Binary;
using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// What a command came to, as the replicated state keeps it for retries: alike on every replica that applied the same slot. Texts that may differ between
/// replicas (an exception's message) are not in it.
/// </summary>
/// <param name="Status">Done, Rejected, Failed, ContractMismatch, Aborted or, until a later entry has given the answer, Deferred or Waiting.</param>
/// <param name="Slot">The slot at which it was executed.</param>
/// <param name="Code">The rejection's code, or the type of what the handler threw; else empty.</param>
/// <param name="Message">The rejection's message; else empty.</param>
/// <param name="Value">The serialized value of a command that is done and has one; of a transaction that one of its commands has refused, the name of
/// that. Of an open ticket, its <see cref="TicketMethod"/>.</param>
/// <param name="IsComputedElsewhere">The command is done, but its value is computed by a delegate on the process that held the request, so only that process has it.</param>
internal sealed record StoredResult(CallStatus Status, long Slot, string Code, string Message, ReadOnlyMemory<byte> Value, bool IsComputedElsewhere)
{
    private const string NoSuchKey = "This key does not exist.";

    private const int FixedBytes = 128;
    private const string LevelCode = "feature-level";
    private const string ErasedCode = "erased";

    // Every replica allocates a result for every command, and nearly all have none of these.
    private Details _details = Code.Length + Message.Length == 0 ? Details.None : new Details(Code, Message);

    public string Code { get => _details.Code; init => _details = _details with { Code = value }; }

    public string Message { get => _details.Message; init => _details = _details with { Message = value }; }

    /// <summary>Whether the caller waits for a later entry: the session holds an open ticket, or a command that waits for a transaction.</summary>
    public bool IsDeferred => Status is CallStatus.Deferred or CallStatus.Waiting;

    /// <summary>The method that has deferred its reply. Null for other results, and before <see cref="FeatureLevels.LapsedTickets"/>.</summary>
    public uint? TicketMethod => Status == CallStatus.Deferred && !Value.IsEmpty ? BinaryPrimitives.ReadUInt32LittleEndian(Value.Span) : null;

    /// <summary>Whether what the handler did to the state is kept.</summary>
    public bool KeepsChanges => Status is CallStatus.Done or CallStatus.Deferred;

    /// <summary>Whether it is <see cref="TooEarly"/>.</summary>
    public bool AwaitsLevel => Status == CallStatus.Aborted && Code == LevelCode;

    /// <summary>Which process computes the value, if it is <see cref="IsComputedElsewhere"/>.</summary>
    public Holder Holder { get => _details.Holder; init => _details = value == Holder ? _details : _details with { Holder = value }; }

    /// <summary>What the command said, see <see cref="CallFingerprint"/>.</summary>
    public ulong Print { get; set; }

    /// <summary>The layout of the arguments in <see cref="Print"/>; see <see cref="LayoutTable"/>.</summary>
    public ulong PrintLayout
    {
        get => _details.PrintLayout;
        set => _details = value == PrintLayout ? _details : _details with { PrintLayout = value };
    }

    /// <summary>The layout of <see cref="Value"/>. It is a later one if the answer was given after a switch.</summary>
    public ulong ValueLayout
    {
        get => _details.ValueLayout;
        set => _details = value == ValueLayout ? _details : _details with { ValueLayout = value };
    }

    /// <summary>The <see cref="KeyTag"/> of the command's key, if it <see cref="MayHoldData"/>.</summary>
    public ulong Owner { get; set; }

    /// <summary>The tags of a transaction's keys in all its groups, and those of its other rings.</summary>
    public ImmutableArray<ulong> Participants
    {
        get => _details.Participants;
        set => _details = value.IsEmpty && Participants.IsEmpty ? _details : _details with { Participants = value };
    }

    /// <summary>The tags of the keys whose erasure concerns it.</summary>
    public ImmutableArray<ulong> Owners => !MayHoldData ? [] : Owner == KeyTag.None ? Participants : [Owner];

    /// <summary>Whether it has a value or a text, or may get one. It does not read the message, in which replicas may differ.</summary>
    public bool MayHoldData => Status == CallStatus.Done ? !Value.IsEmpty || (IsComputedElsewhere && !IsErased) : Code != CallExtras.ReusedCode;

    /// <summary>Whether an erasure has taken its value.</summary>
    public bool IsErased => IsComputedElsewhere && Code == ErasedCode;

    /// <summary>The computation of this very process, or null. Not replicated: it is in no hash, and gone after a restart.</summary>
    public RunningReply? Reply { get => _details.Reply; set => _details = value == Reply ? _details : _details with { Reply = value }; }

    /// <summary>The size of the value that <see cref="Reply"/> has computed, once the session counts it. Not replicated.</summary>
    public int ReplyBytes { get => _details.ReplyBytes; init => _details = _details with { ReplyBytes = value }; }

    /// <summary>An estimate of the memory that it takes in a session. It reads only what never changes, so sums of it stay exact.</summary>
    public long MemoryBytes => FixedBytes + Value.Length + ReplyBytes + ((long)Message.Length * sizeof(char));

    /// <summary>What the handler's exception said here. Not replicated either: texts may depend on a replica's culture and build.</summary>
    public string? LocalMessage { get => _details.LocalMessage; init => _details = _details with { LocalMessage = value }; }

    private Exception? Error { get => _details.Error; set => _details = value == Error ? _details : _details with { Error = value }; }

    /// <summary>Takes what the handler threw here, or null. A session keeps a result for long, and must not keep the exception with it.</summary>
    public Exception? TakeError()
    {
        (Exception? error, Error) = (Error, null);
        return error;
    }

    /// <summary>This result as the answer to a command that has waited for it. A procedure knows its keys only at its end.</summary>
    public StoredResult Ending(StoredResult waiting) => this with
    {
        Print = waiting.Print,
        PrintLayout = waiting.PrintLayout,
        Owner = Participants.IsEmpty ? waiting.Owner : Owner,
        Participants = Participants.IsEmpty ? waiting.Participants : Participants,
    };

    /// <summary>The same outcome without value and texts. A value becomes a lost reply, which every release can restore from a backup.</summary>
    public StoredResult Erased() => new(Status, Slot, KeepsChanges ? ErasedCode : Code, "", default, IsComputedElsewhere: KeepsChanges)
    {
        Print = Print,
        PrintLayout = PrintLayout,
        Owner = KeyTag.None,
    };

    /// <summary>Whether a command with this result was decided and has changed nothing.</summary>
    public static bool IsRefusal(CallStatus status) =>
        status is CallStatus.Rejected or CallStatus.Failed or CallStatus.ContractMismatch or CallStatus.Aborted;

    public static StoredResult Done(Dike.Paxos.Slot slot, ReadOnlyMemory<byte> value) => new(CallStatus.Done, slot.Value, "", "", value, false);

    public static StoredResult Computed(Dike.Paxos.Slot slot, Holder holder) => new(CallStatus.Done, slot.Value, "", "", default, true) { Holder = holder };

    public static StoredResult Deferred(Dike.Paxos.Slot slot) => new(CallStatus.Deferred, slot.Value, "", "", default, false);

    public static StoredResult Deferred(Paxos.Slot slot, uint method, int level) =>
        level < FeatureLevels.LapsedTickets ? Deferred(slot) : Deferred(slot) with { Value = Payloads.Encode(writer => writer.UInt32(method)) };

    public static StoredResult Waiting(Dike.Paxos.Slot slot) => new(CallStatus.Waiting, slot.Value, "", "", default, false);

    public static StoredResult Aborted(Dike.Paxos.Slot slot, string reason) => new(CallStatus.Aborted, slot.Value, "", reason, default, false);

    /// <summary>The command used the outbox before its group could. No session keeps this result, so that a retry runs.</summary>
    public static StoredResult TooEarly(Dike.Paxos.Slot slot) => Aborted(
        slot, "messages, effects and cancelling timers need feature level 5. 'dike status' shows which node holds it back") with
    {
        Code = LevelCode,

        // The session of a command that waited for a transaction does keep the text above, so every build must have the same.
        LocalMessage = "messages, effects, events and cancelling timers need feature level 5. "
            + "Schedules, requests, cancelling effects and the newer orders need level 6. Settings need level 7. "
            + "'dike status' shows which node holds it back",
    };

    /// <summary>A scan that cannot be answered yet, and that the client repeats. No command has this result.</summary>
    public static StoredResult NotYet(Paxos.Slot slot, string reason) => new(CallStatus.NoQuorum, slot.Value, "", reason, default, false);

    /// <summary>What a command has answered a ticket with.</summary>
    public static StoredResult Of(Completion completion) =>
        completion.Code is { } code ? Rejected(new(completion.Slot), code, completion.Message) : Done(new(completion.Slot), completion.Value);

    public static StoredResult Rejected(Dike.Paxos.Slot slot, string code, string? message) =>
        new(CallStatus.Rejected, slot.Value, code, message ?? "", default, false);

    /// <summary>For a key that has no state, and a method that cannot create it.</summary>
    public static StoredResult NotFound(Paxos.Slot slot) => Rejected(slot, "not-found", NoSuchKey);

    /// <summary>Whether it is a <see cref="NotFound"/>, and not a handler's own rejection.</summary>
    public bool IsNotFound => Status == CallStatus.Rejected && Message == NoSuchKey;

    /// <summary>A handler that threw. The type is named without assemblies, whose versions differ between runtimes.</summary>
    public static StoredResult Failed(Dike.Paxos.Slot slot, Exception exception) =>
        new(CallStatus.Failed, slot.Value, exception.GetType().ToString(), "", default, false)
        {
            LocalMessage = exception.Message,
            Error = exception,
        };

    public static HashSet<ulong> LayoutsOf(IEnumerable<StoredResult> results) =>
        [.. results.SelectMany(result => new[] { result.PrintLayout, result.ValueLayout })];

    /// <summary>What a handler's exception comes to. A timer or message fails for an illegal key too, so that it leaves a dead letter.</summary>
    public static StoredResult Thrown(Paxos.Slot slot, Exception exception, int level, HeldCommand? held) =>
        level >= FeatureLevels.RejectedKeys && held is null or { HasCaller: true } && IllegalKeys.IsError(exception)
            ? Rejected(slot, IllegalKeys.Code, IllegalKeys.Message)
            : Failed(slot, exception);

    public static StoredResult ContractMismatch(Dike.Paxos.Slot slot, Exception exception) =>
        new(CallStatus.ContractMismatch, slot.Value, exception.GetType().ToString(), "", default, false) { LocalMessage = exception.Message };

    private sealed record Details(
        string Code, string Message, Holder Holder = default, RunningReply? Reply = null, string? LocalMessage = null, Exception? Error = null)
    {
        public static Details None { get; } = new("", "");

        public ImmutableArray<ulong> Participants { get; init; } = [];

        public ulong PrintLayout { get; init; }

        public ulong ValueLayout { get; init; }

        public int ReplyBytes { get; init; }
    }
}
