using System.Globalization;
using System.Text;
using Dike.Client;
using Dike.Wire;
using static Dike.ErrorText;

namespace Dike;

/// <summary>
/// The only place that words exceptions of the client. Every message says what failed and where, what became of the command,
/// and what to do. Of a key it shows the beginning only: messages end up in logs, and keys may be personal.
/// </summary>
internal static class Fail
{
    private const string AfterRestore = "With Dike:Cluster:WaitForRestore, a ring from AddRing appears once you run 'dike backup restore'.";

    public const string AsynchronousTransaction = "The commands of a transaction are named by a synchronous delegate. Await what they need before calling TransactAsync.";

    // Nodes do not say yet how long; a few batches later there is room again in practice.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    public static DikeConfigurationException BadOption(string option, object value, string fix) => new(
        string.Create(CultureInfo.InvariantCulture, $"The client option {option} is {value}: {fix}."), CommandId.None);

    public static ArgumentException BadKey(string reason, string parameter) => new(reason, parameter);

    public static ArgumentException BadArguments(MethodContract method, Exception cause) =>
        new($"The arguments of {method.Name} cannot be sent: {cause.Message} Nothing was sent.", cause);

    public static ArgumentException BadCommandId(CommandId id, string parameter) => new(
        $"{id} is not an id under which a command can be sent: take one from a DikeException, or make one with a start of 0 or more "
        + "and a sequence of 1 or more."
        + (id == CommandId.None ? " The error of a deferred reply has an id only if its command sets TicketLapses = false." : ""),
        parameter);

    public static ArgumentException? IfTooLarge(Call call, int maxFrameBytes, string parameter)
    {
        long names = Encoding.UTF8.GetByteCount(call.Machine) + Encoding.UTF8.GetByteCount(call.Key) + (call.Extras?.Bytes ?? 0);
        long bytes = FrameHeader.Size + Call.FixedBodyBytes + names + call.Arguments.Length;
        return bytes <= maxFrameBytes
            ? null
            : new ArgumentException(
                $"The arguments of {call.Machine} take {call.Arguments.Length} bytes; with them the frame would take {bytes}, and at most {maxFrameBytes} are allowed. "
                + "Nothing was sent. Pass less per call, or raise MaxFrameBytes of client and nodes.",
                parameter);
    }

    public static DikeOverloadedException QueueFull(PendingCall call, int inFlight, int queued) => new(
        $"{Name(call)} was refused: {inFlight} calls of this client are in flight and {queued} are queued, which is its limit. "
        + $"{Unsent(call.RetryId, call.OutcomeIfNotNow)} Await answers before sending more, or raise MaxInFlight or MaxQueuedBytes.",
        call.RetryId,
        RetryAfter,
        call.OutcomeIfNotNow);

    public static DikeOverloadedException QueuedTooLong(PendingCall call, int inFlight, int queued) => new(
        $"{Name(call)} was queued for most of its {Seconds(call)}: {inFlight} calls of this client are in flight and {queued} are queued. "
        + $"{Unsent(call.RetryId, call.OutcomeIfNotNow)} Send less at once, or raise Timeout. If those calls wait for long, raise MaxInFlight.",
        call.RetryId,
        RetryAfter,
        call.OutcomeIfNotNow);

    public static DikeOverloadedException TooManyWatches(int limit) => new(
        $"This client has {limit} open watches and event feeds, which is its limit. Nothing was sent. End some, or raise the client's MaxWatches.",
        CommandId.None,
        TimeSpan.FromSeconds(1));

    public static DikeOverloadedException NodeFull(PendingCall call, string message, NodeLink link, TimeSpan wait) => new(
        $"{Name(call)} was refused by node '{link.NodeName}'{Detail(message)}. "
        + $"{FateOf(call)} Try again after {Math.Ceiling(wait.TotalSeconds)} s.",
        call.RetryId,
        wait,
        call.OutcomeIfNotNow);

    public static DikeOverloadedException NodeOverloaded(PendingCall call, string message, NodeLink link) => new(
        $"{Name(call)} was refused by node '{link.NodeName}', which is overloaded{Detail(message)}. "
        + $"{FateOf(call)} Try again after {RetryAfter.TotalMilliseconds} ms.",
        call.RetryId,
        RetryAfter,
        call.OutcomeIfNotNow);

    public static DikeAccessDeniedException Denied(PendingCall call, string reason, NodeLink link) => new(
        $"{Name(call)} was denied by node '{link.NodeName}': {reason}. {FateOf(call)}",
        call.RetryId,
        call.OutcomeIfNotNow);

    public static DikeException Unauthenticated(PendingCall call, LinkTable links)
    {
        string message = $"This client cannot connect: {Join(links.All.Select(link => $"{link.Address}: {link.Problem ?? link.Describe()}"))}. "
            + Unsent(call.RetryId, call.OutcomeIfNotNow);
        return links.All.Any(LinkTable.IsDenied)
            ? new DikeAccessDeniedException(message, call.RetryId, call.OutcomeIfNotNow)
            : new DikeConfigurationException(message, call.RetryId, call.OutcomeIfNotNow);
    }

    public static CommandRejectedException Rejected(PendingCall call, string code, string message, ReadOnlyMemory<byte> culprit)
    {
        // The directory stores no result for an order, and judges each attempt by the cluster as it is then.
        if (call is { Request: ClusterRequest { ChangesState: true }, MayBeApplied: true })
        {
            const string Doubt = "An earlier attempt got no answer and may have taken effect, so check the cluster's status.";
            return new(code, $"{message} {Doubt}", call.RetryId, "A retry of the order", Outcome.Unknown);
        }

        string? name = call.Request is ToolRequest or KeyedRequest { Method.IsQuery: true } ? Name(call) : null;
        return new(code, message.Length == 0 ? null : message, call.RetryId, Subject(call, culprit) ?? name)
        {
            UniqueName = UniqueRefusal.NameIn(call.Request, code, message, culprit.Span),
        };
    }

    public static CommandFailedException Failed(PendingCall call, string type, string message, long slot, ReadOnlyMemory<byte> culprit)
    {
        string step = Encoding.UTF8.GetString(culprit.Span);
        KeyedRequest[] suspects = call.Request switch
        {
            KeyedRequest { Commands: { } commands } =>
                [.. commands.Where(command => StepName(command.Machine, command.Method.Name, command.Key) == step).DistinctBy(one => one.Key)],
            KeyedRequest keyed => [keyed],
            _ => [],
        };
        return new(type, message, slot, call.RetryId, Subject(call, culprit) ?? Name(call))
        {
            Machine = suspects.FirstOrDefault()?.Machine,
            Command = suspects.FirstOrDefault()?.Method.Name,
            Key = suspects is [var only] && only.Aim?.Partition is null ? only.Key : null,
        };
    }

    /// <summary>The error of one key in a read of many, as a call of that key alone would have it.</summary>
    public static DikeException OfKey(KeyedRequest query, KeyOutcome outcome, long slot)
    {
        string name = $"Query {query.Machine}.{query.Method.Name} of key '{ShownKey(query.Key)}' in ring '{query.Ring}'";
        if (outcome.Status == CallStatus.Rejected)
        {
            return new CommandRejectedException(outcome.Code, outcome.Message.Length == 0 ? null : outcome.Message, CommandId.None, name);
        }

        return new CommandFailedException(outcome.Code, outcome.Message, slot, CommandId.None, name)
        {
            Machine = query.Machine,
            Command = query.Method.Name,
            Key = query.Key,
        };
    }

    public static DikeAbortedException Aborted(PendingCall call, string message, string code = "") =>
        new($"{Name(call)} was aborted{Detail(message)}. {Words(Outcome.Refused)} Send it again as a new call.", call.RetryId)
        {
            // Under the same id every retry gets this stored answer.
            IsTransient = call.Request.SuppliedId == CommandId.None,
            IsOfOldLayout = code == CallResult.SplitCode && call.Request.SuppliedId == CommandId.None,
        };

    public static InvalidOperationException NoRoomInTransaction(KeyedRequest command, bool isClosed) => new(
        $"{command.Machine}.{command.Method.Name} is no part of the transaction: "
        + (isClosed ? "its delegate has returned. Name all commands before that." : $"it has {TransactionStep.MaxCount} commands, which is the limit. Make several of it."));

    public static ReplyFailedException ReplyLost(PendingCall call, CallStatus status, Outcome outcome, string message)
    {
        if (status == CallStatus.AlreadyAnswered)
        {
            return new(
                $"{Name(call)} was answered before under this id, with a result or a final error, and that answer is no longer kept. "
                + "This call changed nothing. Reuse an id only after the outcome Unknown; read the state to see what the command did.",
                call.RetryId,
                outcome);
        }

        outcome = !call.IsCommand ? Outcome.NotApplied : outcome == Outcome.Refused ? outcome : Outcome.Applied;
        return new(
            outcome == Outcome.Applied
                ? $"{Name(call)} was applied, but its reply is lost{Detail(message)}. "
                    + "Do not send it again under a new id; read the state to see what it did."
                : $"{Name(call)} changed nothing, and its answer cannot be delivered{Detail(message)}.",
            call.RetryId,
            outcome);
    }

    public static ContractMismatchException Mismatch(PendingCall call, Outcome outcome, string message, NodeLink link, string code = "") => new(
        $"{Name(call)} does not fit the machine on node '{link.NodeName}'{Detail(message)}. "
            + $"{(call.ChangesState ? Words(outcome) : Unchanged)} {AdviceOnMismatch(message)}",
        call.RetryId,
        outcome)
    {
        IsIncomparable = code == CallResult.IncomparableCode,
    };

    public static ContractMismatchException RingOfOtherMachine(RingRoute ring, string machine, CommandId id, Outcome outcome) => new(
        $"The ring '{ring.Name}' holds machines '{ring.Machine}', the call is for '{machine}'. {Unsent(id, outcome)} "
        + "Set DikeCallOptions.Ring to a ring of that machine.",
        id,
        outcome);

    public static DikeNotFoundException NoRing(
        string ring, string machine, string clusterName, CommandId id, Outcome outcome, string? obstacle = null)
    {
        string cluster = clusterName.Length > 0 ? $" in the cluster '{clusterName}'" : "";
        string fix = ring == machine
            ? $"Declare it on the nodes with AddRing<{machine}>() or the setting "
                + $"Dike:StateMachines:{machine}:Partitions=1, or create it with Admin.CreateRingAsync(\"{machine}\", partitions, replicas). "
                + AfterRestore
            : $"Create it with Admin.CreateRingAsync(\"{machine}\", partitions, replicas, \"{ring}\"), or correct DikeCallOptions.Ring.";
        return new($"There is no ring '{ring}'{cluster}. {Unsent(id, outcome)} {obstacle ?? fix}", id, outcome);
    }

    public static DikeUnavailableException AtStartup(PendingCall call, string reason) => new(
        $"{Name(call)} was refused, because it came too early in the host's start. {Unsent(call.RetryId, call.OutcomeIfNotNow)} {reason}",
        call.RetryId,
        call.OutcomeIfNotNow)
    {
        IsTransient = false,
    };

    public static DikeUnavailableException RingReplaced(PendingCall call, bool mayPlanAgain) => new(
        $"{Name(call)} was planned for a ring that has since been split or created anew. {FateOf(call)} Call again.",
        call.RetryId,
        call.OutcomeIfNotNow)
    {
        IsOfOldLayout = mayPlanAgain,
    };

    /// <summary>A denial concerns the caller and not a partition, so it is thrown as it is.</summary>
    public static DikeException ScanFailed(RingRoute ring, SortedDictionary<int, DikeException> errors) =>
        errors.Values.FirstOrDefault(error => error is DikeAccessDeniedException) ?? PartitionsFailed(ring, errors);

    public static PartitionsFailedException PartitionsFailed(RingRoute ring, SortedDictionary<int, DikeException> errors) => new(
        $"{errors.Count} of the {ring.Partitions.Length} partitions of ring '{ring.Name}' could not be read; Errors has all reasons. Partition {errors.Keys.First()}: {errors.Values.First().Message}", errors);

    public static DikeNotFoundException NoPartition(RingRoute ring, int partition) => new(
        $"The ring '{ring.Name}' has the partitions 0 to {ring.Partitions.Length - 1}, not {partition}. Nothing was sent.", CommandId.None);

    public static DikeUnavailableException NoLeaders(string ring, RingRoute? route, TimeSpan waited)
    {
        string missing = route is null
            ? "the ring is not in the routing table yet"
            : $"partitions without a leader: {string.Join(", ", Enumerable.Range(0, route.Partitions.Length).Where(at => route.Partitions[at].Leader is null))}";
        string seconds = waited.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture);
        return new(
            $"The ring '{ring}' was created, but after {seconds} s {missing}. See that a majority of each partition's members runs; "
            + "creating the ring again is harmless.",
            CommandId.None,
            Outcome.Applied);
    }

    public static DikeUnavailableException RingUnseen(string ring, DikeException cause) => new(
        $"The ring '{ring}' was created, but reading the routing table failed afterwards ({cause.Code}). Creating the ring again is harmless.",
        CommandId.None,
        Outcome.Applied,
        cause);

    public static SessionExpiredException SessionExpired(PendingCall call)
    {
        Outcome outcome = call.Session is null ? Outcome.Unknown : call.OutcomeIfNotNow;
        return new(
            $"{Name(call)}: the group no longer keeps its session. {Words(outcome)} It was not executed a second time. "
            + "Read the state before sending it under a new id.",
            call.RetryId,
            outcome)
        {
            IsTransient = outcome == Outcome.NotApplied || call.Request.HasIdempotencyKey,
        };
    }

    public static DikeTimeoutException TimedOut(PendingCall call, bool isTransient)
    {
        Outcome outcome = call.OutcomeIfNotNow;
        string advice = call.Request switch
        {
            { HasIdempotencyKey: true } => $"{Words(outcome)} A retry with the same idempotency key is safe.",
            _ when call.Lapses =>
                $"{Words(outcome)} Its ticket lapses, so a retry is a new call. To resume a wait, give the call an idempotency key.",
            _ when call.RetryId != CommandId.None => Fate(call.RetryId, outcome),
            CreateRingRequest => $"{Words(outcome)} Creating it again is harmless.",
            SlotRequest or ToolRequest when call.ChangesState => $"{Words(outcome)} Ordering it again is harmless.",
            _ when call.ChangesState => $"{Words(outcome)} It may still be carried out: read the status before you order something else.",
            _ => "Nothing was changed by it; ask again.",
        };
        string message = $"{Name(call)} was not answered within {Seconds(call)} (attempts: {call.Attempts}).{Notes(call)} {advice}";
        return new(message, call.RetryId, outcome) { IsTransient = isTransient, HasIdempotencyKey = call.Request.HasIdempotencyKey };
    }

    /// <summary>Why a node's greeting is not acceptable, for the log and for the message of a call that fails in the end.</summary>
    public static string OtherCluster(Welcome welcome, string clusterName, Guid clusterId, string witness)
    {
        string name = clusterName.Length > 0 ? $"'{clusterName}' " : "";
        return $"node '{welcome.NodeName}' belongs to cluster {welcome.ClusterId}, this client speaks to cluster {name}{clusterId} ({witness})";
    }

    public static DikeException MayHaveCrashed(PendingCall call, NodeLink link) => new DikeUnavailableException(
        $"{Name(call)} had no answer when its connection to node '{link.NodeName}' broke. It may have crashed that node, so no other node was asked. "
        + $"{Unchanged} Read that node's log before you repeat it.",
        call.RetryId,
        call.OutcomeIfNotNow);

    /// <summary>Every attempt was certainly not applied: names each member, or each endpoint while no member is known, and what is known of it.</summary>
    public static DikeException Unavailable(PendingCall call, IReadOnlyList<string> members, LinkTable links, RouteCache routes, bool isTransient)
    {
        if (call.Request is StatusRequest status)
        {
            return new DikeUnavailableException(
                $"No answer within {Seconds(call)} from {DescribeMember(status.Node).TrimEnd('.')}. See whether that node runs.", call.RetryId);
        }

        // A node that asks this client to wait has accepted it, so the fault is another node's.
        bool isToldToWait = links.All.Any(link => link.Problem is { } problem && Refused.IsTransient(problem));
        if (!links.HasReady && !isToldToWait && links.All.Any(link => LinkTable.IsDenied(link) || LinkTable.IsUntrusted(link)))
        {
            return Unauthenticated(call, links);
        }

        NodeLink[] endpoints = [.. links.Endpoints.Select(links.At)];
        if (members.Count == 0 && links.AreAllRefused)
        {
            string remedy = AreTooOld(links) ? "" : " Correct the endpoints or the client option ClusterName.";
            return new DikeConfigurationException(
                $"Every node refused this client: {Join(endpoints.Select(Describe))}. {Unsent(call.RetryId, call.OutcomeIfNotNow)}{remedy}",
                call.RetryId,
                call.OutcomeIfNotNow);
        }

        string nodes = Join(endpoints.Select(Describe).Concat(call.Notes.Select(note => $"{note.Key}: {note.Value}")));
        string what = endpoints.Length == 0 ? ", the host has not started its Dike node"
            : call.WaitsForRoutes ? $", no node knows its ring yet: {nodes}"
            : members.Count == 0 ? $", no node could serve it: {nodes}"
            : $" by any member of its group.{Sentences(members.Select(DescribeMember))}";
        string advice = AdviceIfUnavailable(call, members, links, routes);
        return new DikeUnavailableException(
            $"{Name(call)} could not be served within {Seconds(call)}{what.TrimEnd('.')}. {FateOf(call)} {advice}",
            call.RetryId,
            call.OutcomeIfNotNow)
        {
            IsTransient = isTransient,
        };

        static string Describe(NodeLink link) => $"{link.Address}: {link.Describe()}";

        string DescribeMember(string member)
        {
            NodeLink? link = links.ReadyTo(member) ?? (routes.AddressOf(member) is string address ? links.At(address) : null);
            string known = call.Notes.GetValueOrDefault(member) ?? link?.Describe() ?? "its address is not known";
            return $"{member}: {known}";
        }
    }

    public static DikeCanceledException Canceled(PendingCall call, CancellationToken cancellationToken) =>
        new(call.RetryId, call.OutcomeIfNotNow, cancellationToken, isRead: !call.ChangesState);

    public static ContractMismatchException BadValue(MethodContract method, CommandId commandId, Outcome outcome, Exception cause) => new(
        $"The answer of {method.Name} cannot be read as {method.Signature}: {cause.Message} {(method.IsQuery ? Unchanged : Words(outcome))} "
        + "Build caller and nodes from the same version of the machine.",
        commandId,
        outcome,
        cause);

    private static string AdviceIfUnavailable(PendingCall call, IReadOnlyList<string> members, LinkTable links, RouteCache routes) =>
        call.Request switch
        {
            SlotRequest { Action: SlotAction.Retry } => "Only a replica that has the slot in quarantine tries it again; its node must run.",
            SlotRequest { Action: SlotAction.GoOn } => "Ask again what would be lost: the log has changed since.",
            _ when links.Endpoints.IsEmpty && BuildTimeHost.IsCurrent =>
                BuildTimeHost.Advice,
            _ when links.Endpoints.IsEmpty => "Call from a hosted service, or after the host's StartAsync.",
            KeyedRequest keyed when call.WaitsForRoutes && LostRing.Find(keyed.Machine, routes.Table, links) is { } obstacle => obstacle,
            KeyedRequest when call.WaitsForRoutes && links.HasReady && routes.Table.Version > 0 =>
                $"The nodes have not created that ring yet, and 'dike status' says why. {AfterRestore}",
            _ when links.AreAllRefused => "Every node refuses this client: correct its endpoints, or create a new client.",
            _ when call.UnreadableAnswers > 0 => "If the answer is too large, raise the client option MaxFrameBytes.",
            _ when 2 * members.Count(member => links.ReadyTo(member) is not null) > members.Count =>
                "Most members are connected to this client: remove the cause that they name, of which 'dike status' says more, then call again.",
            _ when members.Count == 0 && links.HasReady =>
                "The connected nodes may be starting, or may lack a quorum. 'dike status' says which. Call again afterwards.",
            _ => "Bring up nodes until a majority of the members is reachable, then call again.",
        };

    private static bool AreTooOld(LinkTable links) => links.Endpoints.All(address => ProtocolRefusal.NamesUpgrade(links.At(address).Problem));

    /// <summary>Nodes give these causes one status, so only their text tells them apart.</summary>
    private static string AdviceOnMismatch(string message) =>
        message.EndsWith("which clients cannot call.", StringComparison.Ordinal) ? "Call a public command."
        : message.Contains("bytes, at most", StringComparison.Ordinal) ? "Pass less per call."
        : "If a deploy is running, wait for its end. Otherwise build caller and nodes from the same version of the machine.";

    /// <summary>A read is never applied, so it is not described in those words.</summary>
    private static string FateOf(PendingCall call) =>
        call.ChangesState || call.OutcomeIfNotNow != Outcome.NotApplied ? Fate(call.RetryId, call.OutcomeIfNotNow) : Unchanged;

    private static string Unsent(CommandId id, Outcome outcome) => outcome == Outcome.NotApplied ? "Nothing was sent." : Fate(id, outcome);

    /// <summary>The refusal of a transaction or a procedure has as its value which call it was.</summary>
    private static string? Subject(PendingCall call, ReadOnlyMemory<byte> culprit)
    {
        string whole = call.Request switch
        {
            KeyedRequest { Commands: null, Method.IsQuery: true } read => $"The procedure {read.Machine}.{read.Method.Name} has ended.",
            KeyedRequest { Commands: null, Method.IsProcedure: true } own => $"Nothing of the procedure {own.Machine}.{own.Method.Name} was applied.",
            _ => "Nothing of the transaction was applied.",
        };
        return culprit.IsEmpty ? null : $"{whole} {PlainText.Escape(Encoding.UTF8.GetString(culprit.Span))}";
    }

    private static string ShownKey(string key) => PlainText.Escape(ShortKey(key));

    private static string Name(PendingCall call) => call.Request switch
    {
        KeyedRequest { Method.Tag: TransactionPart.Tag, Aim: null } keyed => $"The transaction with key '{ShownKey(keyed.Key)}' in ring '{keyed.Ring}'",
        KeyedRequest keyed when keyed.Method == OutboxOrder.Command => "The order",
        KeyedRequest { Extras.IsClaim: true } keyed => $"Reserving the idempotency key of a transaction in ring '{keyed.Ring}'",
        KeyedRequest { Aim.Partition: int partition } keyed => $"Query {keyed.Machine}.{keyed.Method.Name} of partition {partition} in ring '{keyed.Ring}'",
        KeyedRequest keyed =>
            $"{(keyed.Method.IsQuery ? "Query" : "Command")} {keyed.Machine}.{keyed.Method.Name} of key '{ShownKey(keyed.Key)}' in ring '{keyed.Ring}'",
        ClusterRequest cluster => $"The order '{cluster.Order}'",
        CreateRingRequest ring => $"Creating ring '{ring.Name}'",
        ToolRequest tool => tool.Name,
        CompareRequest compare => $"Comparing the replicas of ring '{compare.Ring}', partition {compare.Partition},",
        SlotRequest slot => string.Create(CultureInfo.InvariantCulture, $"The order '{slot.Action}' for slot {slot.Slot} of group {slot.Group}"),
        StatusRequest status => $"Reading the status of node '{status.Node}'",
        _ => "Reading the routing table",
    };

    private static string Seconds(PendingCall call) => string.Create(CultureInfo.InvariantCulture, $"{call.Request.Timeout.TotalSeconds:0.###} s");

    private static string Notes(PendingCall call) => Sentences(call.Notes.Select(note => $"{note.Key}: {note.Value}"));

    /// <summary>One sentence for each node, after a space, because a node's own reason has sentences and lists.</summary>
    private static string Sentences(IEnumerable<string> nodes) =>
        PlainText.Escape(string.Concat(nodes.Select(node => $" Node {node.TrimEnd('.')}.")));

    private static string Detail(string message) => message.Length == 0 ? "" : $" ({PlainText.Escape(message.TrimEnd('.'))})";

    private static string Join(IEnumerable<string> parts) => PlainText.Escape(string.Join("; ", parts.Select(part => part.TrimEnd('.'))));
}
