using Dike.Client;
using Dike.Hosting;
using Dike.Inspection;
using Dike.Node.Directory;
using Dike.Node.Replicated;
using Dike.Transport;
using Dike.Uniqueness;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Security;

/// <summary>Stands in front of the router: checks each request against its caller's role and the host's rule, and logs admin actions.</summary>
internal sealed class Authorizer(DikeNodeOptions options, ILogger logger, Func<RoutingTable> routes)
{
    private const string DataIsHidden = $"keys and state are hidden. Set {Inspector.Setting} to true on every node";
    private const string KeysNeedAdmin = "the Data Protection keys need the role Admin";

    private static readonly MethodContract EventRead = new(0, AccessRequest.Events, IsQuery: true, Consistency.Linearizable, "");
    private static readonly MethodContract StateRead = new(0, AccessRequest.State, IsQuery: true, Consistency.Linearizable, "");

    private readonly string _node = options.Node.Name;
    private readonly StateMachineCollection _machines = options.StateMachines;
    private readonly Func<AccessRequest, bool>? _rule = options.Access.Authorize;
    private readonly bool _showsData = options.Access.ShowData;
    private readonly LogThrottle _denials = new(options.Platform);
    private readonly LogThrottle _ruleFailures = new(options.Platform);

    /// <summary>Decodes a request if its caller may make it. Otherwise answers it and returns null.</summary>
    /// <exception cref="InvalidFrameException">The body is malformed.</exception>
    public Frame? Admit(Principal caller, IConnection connection, FrameKind kind, ReadOnlySpan<byte> body)
    {
        DikeRole needed = AccessRules.RoleFor(kind) ?? DikeRole.Node;
        Frame? request = AccessRules.Reaches(caller.Role, needed) ? FrameCodec.Read(kind, body) : null;
        string? ring = null;
        if (_rule is not null && caller.Role != DikeRole.Node && request is Call judged && AccessRules.RoleFor(judged) == DikeRole.Client)
        {
            ring = RingOf(judged.Group);
            if (ring is null)
            {
                // The rule cannot judge the call without its ring. A denial would be final, but the client retries after this answer.
                string reason = $"Node '{_node}' knows no ring with group {judged.Group}.";
                Answer(connection, new CallResult(judged.Correlation, CallStatus.UnknownGroup, Outcome.NotApplied, 0, "", reason, default));
                return null;
            }
        }

        string? refusal = request switch
        {
            null => $"{kind} needs the role {needed}",
            _ when caller.Role == DikeRole.Reader && !AccessRules.OnlyReads(request) => "the role Reader only reads, and this request does more",
            Call { Machine: DataProtectionContract.Name, Scan: not { IsAboutSizes: true } } when caller.Role < DikeRole.Admin => KeysNeedAdmin,
            Call { Machine: DataProtectionContract.Name, Scan.Kind: ScanKind.InspectState } => "the Data Protection keys are never shown",
            Call { Scan.Inspects: true } when caller.Role == DikeRole.Client => "inspecting keys and state needs the role Admin",
            Call { Scan.Inspects: true } when !_showsData => DataIsHidden,
            Call { Scan.Kind: ScanKind.CheckIndexes } => caller.Role == DikeRole.Client ? "checking indexes needs the role Admin" : null,
            Call { Scan.IsAboutSizes: true } => caller.Role == DikeRole.Client ? "reading sizes needs the role Admin" : null,
            Call call when caller.Role != DikeRole.Node => Refuse(caller, call, ring),
            _ => null,
        };
        if (refusal is not null)
        {
            LogLevel level = _denials.Level(LogLevel.Warning);
            SecurityLog.Denied(logger, level, _node, caller, connection.RemoteAddress, refusal);
            string reason = refusal == DataIsHidden ? refusal : $"{refusal}, and the caller is {caller}";

            // Every request begins with its correlation.
            Answer(connection, new AccessDenied(new WireReader(body).Int64(), PlainText.Escape(reason)));
            return null;
        }

        if (needed == DikeRole.Admin
            || request is Call { Purpose: CallPurpose.OutboxOrder } or Call { Scan.Inspects: true } or Call { Scan.IsAboutSizes: true })
        {
            Audit(caller, connection, request!);
        }

        return request switch
        {
            BackupCall step when caller.Role == DikeRole.Reader => step with { IsOfReader = true },
            GetActivity activity when !_showsData => activity with { WantsData = false },
            Call { Scan.Kind: ScanKind.NamedSizes } call when !MayListKeys(caller, ring, call) => call with { Scan = new Scan(ScanKind.Sizes) },
            Call { Scan: { ReadsClaim: true, Owner: { } owner } scan } call when !MayFindOwner(caller, ring, call) =>
                call with { Scan = scan with { Owner = owner with { IsForbidden = true } } },
            _ => request,
        };
    }

    private static void Answer(IConnection connection, Frame answer)
    {
        if (!connection.Send(answer))
        {
            connection.Abort("it does not read its answers");
        }
    }

    private bool MayListKeys(Principal caller, string? ring, Call call) =>
        _showsData && (caller.Role == DikeRole.Node || AskHost(caller, ring, call.Machine, null, null, "") is null);

    /// <summary>The owner is not known yet, so the caller must be allowed to read the claim and every key.</summary>
    private bool MayFindOwner(Principal caller, string? ring, Call call)
    {
        if (_rule is null || caller.Role == DikeRole.Node)
        {
            return true;
        }

        Scan scan = call.Scan!;
        string claim = new ValueName(ring ?? "", scan.Owner!.Rule, scan.Owner.Hash).Key;
        return ring is not null
            && AskHost(caller, ring, call.Machine, scan.NamesMethod ? call.Method : null, null, "") is null
            && AskRule(caller, UniqueContract.Name, UniqueContract.Name, UniqueContract.Owner, claim, null) is null;
    }

    private void Audit(Principal caller, IConnection connection, Frame request)
    {
        bool isRoutine = AccessRules.IsRoutine(request) || (caller.Role == DikeRole.Node && request is CreateRing made && IsDeclared(made));
        object action = request is Call call
            ? PlainText.Escape($"{OrderOf(call)} for group {call.Group} of ring '{RingOf(call.Group)}'")
            : request;
        SecurityLog.AdminAction(logger, isRoutine ? LogLevel.Debug : LogLevel.Information, _node, caller, connection.RemoteAddress, action);
    }

    private static object OrderOf(Call call) => call.Scan is { } scan ? $"{scan.Kind} of '{ErrorText.ShortKey(call.Key)}'"
        : call.Arguments.Span[0] == (byte)SystemCommandKind.Purge ? "A step of a purge"
        : call.Arguments.Span[0] == (byte)SystemCommandKind.ConsumerOrder ? Payloads.Decode(call.Arguments[1..], ConsumerOrder.Read)
        : Payloads.Decode(call.Arguments[1..], OutboxOrder.Read);

    // The groups of a ring have consecutive numbers, which are never reused.
    private string? RingOf(int group) =>
        routes().Rings.FirstOrDefault(ring => group >= ring.Partitions[0].Group && group <= ring.Partitions[^1].Group)?.Name;

    // Each node asks for its declared rings by itself, and repeats that until the directory has a leader.
    private bool IsDeclared(CreateRing ring) => _machines.DeclaresRing(ring.Name);

    private string? Refuse(Principal caller, Call call, string? ring)
    {
        if (AccessRules.RoleFor(call) is not DikeRole.Client and var needed)
        {
            // These name no method or key that the host's rule could judge.
            return needed <= caller.Role ? null
                : needed == DikeRole.Admin ? "a purge, a consumer order or an outbox order needs the role Admin"
                : "directory calls, deliveries and two-phase-commit messages need the role Node";
        }

        if (call.Purpose == CallPurpose.Release)
        {
            // It names only sessions, whose ids their client alone knows.
            return null;
        }

        if (call.Purpose == CallPurpose.Transaction)
        {
            return RefuseTransaction(caller, call, ring);
        }

        uint? method = call.Scan is { NamesMethod: false } ? null : call.Method;
        return call.Scan switch
        {
            { Keys.All: { } keys } => keys.Select(key => Ask(key, null)).FirstOrDefault(refusal => refusal is not null),

            // It begins a query to all replicas. Rules written for 0.2 allow it as a count.
            { AsksOnlyForSlot: true } => Ask(null, "") is null ? null : Ask(call.Key, null),
            { Kind: ScanKind.InspectState } or { InspectsOutbox: true } => AskRule(caller, ring, call.Machine, StateRead, call.Key, null),
            { Kind: ScanKind.KeyEvents } => AskRule(caller, ring, call.Machine, EventRead, call.Key, null),
            { Kind: ScanKind.PartitionEvents } => AskRule(caller, ring, call.Machine, EventRead, null, ""),
            { Index: { } range } => range.Filters.Prepend(range)
                .Select(one => AskHost(caller, ring, call.Machine, method, null, "", one.Name)).FirstOrDefault(refusal => refusal is not null),

            // MayFindOwner judges it. A caller that fails there learns nothing, and takes the calls that name the owner.
            { ReadsClaim: true } => null,
            { Kind: ScanKind.HolderValue } => Ask(call.Key, null) ?? AskHost(caller, ring, call.Machine, null, call.Key),
            { IsForKey: false } scan => Ask(null, scan.Prefix),
            _ => Ask(call.Key, null),
        };

        string? Ask(string? key, string? prefix) => AskHost(caller, ring, call.Machine, method, key, prefix);
    }

    // The coordinator forwards the parts with the node role, so all of them are checked here.
    private string? RefuseTransaction(Principal caller, Call call, string? calledRing)
    {
        foreach ((int index, TransactionPart part) in ((BeginTransaction)SystemCommands.Decode(call.Arguments.Span)).Parts.Index())
        {
            // The first part runs in the called group, whatever its address says. A claim runs nothing.
            (string? ring, string machine) = index == 0 && call.Extras is not { IsClaim: true }
                ? (calledRing, call.Machine)
                : (part.Address.Ring, part.Address.Machine);
            if (machine == DirectoryMachine.WireName)
            {
                return "directory calls need the role Node";
            }

            if (machine == DataProtectionContract.Name && caller.Role < DikeRole.Admin)
            {
                return KeysNeedAdmin;
            }

            foreach (TransactionStep step in part.Steps)
            {
                if (AskHost(caller, ring, machine, step.Method, step.Key) is { } refusal)
                {
                    return refusal;
                }
            }
        }

        return null;
    }

    private string? AskHost(Principal caller, string? ring, string machine, uint? tag, string? key, string? prefix = null, string? index = null)
    {
        if (_rule is null)
        {
            return null;
        }

        MethodContract? method = tag is null ? null : _machines.Find(machine)?.Contract.Find(tag.Value);
        return tag is not null && method is null
            ? $"the host's rule cannot judge a method of '{machine}' that this node does not know"
            : AskRule(caller, ring, machine, method, key, prefix, index) ?? RefuseUses(caller, ring, machine, method);
    }

    /// <summary>The keys that a procedure will name are not known yet, so its caller must be allowed each of its calls on every key.</summary>
    private string? RefuseUses(Principal caller, string? ring, string machine, MethodContract? method)
    {
        if (method is not { IsProcedure: true })
        {
            return null;
        }

        string name = $"{machine}.{method.Name}";
        foreach (ProcedureUse use in _machines.Find(machine)!.Contract.FindProcedure(method.Tag)?.Uses ?? [])
        {
            string used = use.Machine.Name;
            string? index = use.Kind == ProcedureUseKind.Index ? use.Name : null;
            if (AskRule(caller, used == machine ? ring : used, used, use.Method, null, "", index, name) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    private string? AskRule(
        Principal caller,
        string? ring,
        string machine,
        MethodContract? method,
        string? key,
        string? prefix,
        string? index = null,
        string? procedure = null)
    {
        var request = new AccessRequest
        {
            Procedure = procedure,
            Caller = caller.Name,
            Role = caller.Role,
            Machine = machine,
            Ring = ring,
            Method = method?.Name,
            Key = key,
            Prefix = prefix,
            Index = index,
            IsQuery = method?.IsQuery ?? true,
        };
        try
        {
            return _rule is null || _rule(request) ? null
                : procedure is not null ? $"the host's rule forbids the procedure {procedure} to use all keys of {machine} in ring '{ring}'. "
                    + $"To allow that, let it accept requests whose Procedure is \"{procedure}\""
                : key is null ? $"the host's rule forbids reading across the keys of {machine} in ring '{ring}'"
                : method is null ? $"the host's rule forbids reading the replicas of key '{ErrorText.ShortKey(key)}' in ring '{ring}'"
                : $"the host's rule forbids {ErrorText.StepName(machine, method.Name, key)} in ring '{ring}'";
        }
#pragma warning disable CA1031 // The rule is the host's code. Whatever it throws denies this call and no other.
        catch (Exception error)
#pragma warning restore CA1031
        {
            LogLevel level = _ruleFailures.Level(LogLevel.Error);
            SecurityLog.RuleFailed(logger, level, _node, error);
            return "the host's rule threw an exception, which the node's log shows";
        }
    }
}
