using Dike.Node.Directory;
using Dike.Node.Groups.Transactions;
using Dike.Transport;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Security;

/// <summary>Stands in front of the router: checks each request against its caller's role and the host's rule, and logs admin actions.</summary>
internal sealed class Authorizer(DikeNodeOptions options, ILogger logger)
{
    private readonly string _node = options.Node.Name;
    private readonly StateMachineCollection _machines = options.StateMachines;
    private readonly Func<AccessRequest, bool>? _rule = options.Access.Authorize;
    private readonly LogThrottle _denials = new(options.Platform);
    private readonly LogThrottle _ruleFailures = new(options.Platform);

    /// <summary>Decodes a request if its caller may make it. Otherwise answers it and returns null.</summary>
    /// <exception cref="InvalidFrameException">The body is malformed.</exception>
    public Frame? Admit(Principal caller, IConnection connection, FrameKind kind, ReadOnlySpan<byte> body)
    {
        DikeRole needed = AccessRules.RoleFor(kind) ?? DikeRole.Node;
        Frame? request = caller.Role >= needed ? FrameCodec.Read(kind, body) : null;
        string? refusal = request switch
        {
            null => $"{kind} needs the role {needed}",
            Call call when caller.Role != DikeRole.Node => Refuse(caller, call),
            _ => null,
        };
        if (refusal is not null)
        {
            LogLevel level = _denials.Level(LogLevel.Warning);
            SecurityLog.Denied(logger, level, _node, caller, connection.RemoteAddress, refusal);

            // Every request begins with its correlation.
            if (!connection.Send(new AccessDenied(new WireReader(body).Int64(), PlainText.Escape($"{refusal}, and the caller is {caller}"))))
            {
                connection.Abort("it does not read its answers");
            }

            return null;
        }

        if (needed == DikeRole.Admin)
        {
            bool isRoutine = AccessRules.IsRoutine(request!) || (caller.Role == DikeRole.Node && request is CreateRing ring && IsDeclared(ring));
            SecurityLog.AdminAction(logger, isRoutine ? LogLevel.Debug : LogLevel.Information, _node, caller, connection.RemoteAddress, request!);
        }

        return request;
    }

    // Each node asks for its declared rings by itself, and repeats that until the directory has a leader.
    private bool IsDeclared(CreateRing ring) =>
        _machines.Options.TryGetValue(ring.Name, out StateMachineOptions? machine) && (machine.Partitions ?? machine.Replicas) is not null;

    private string? Refuse(Principal caller, Call call)
    {
        if (AccessRules.RoleFor(call) > caller.Role)
        {
            return "directory calls and two-phase-commit messages need the role Node";
        }

        if (AccessRules.IsTransaction(call))
        {
            return RefuseTransaction(caller, call);
        }

        uint? method = call.Scan is { NamesMethod: false } ? null : call.Method;
        return AskHost(caller, call.Machine, method, call.Scan is { Kind: not ScanKind.Replica } ? null : call.Key);
    }

    // The coordinator forwards the parts with the node role, so all of them are checked here.
    private string? RefuseTransaction(Principal caller, Call call)
    {
        foreach ((int index, TransactionPart part) in ((BeginTransaction)TransactionMessage.Decode(call.Arguments.Span)).Parts.Index())
        {
            // The first part runs in the called group, whatever its address says. A claim runs nothing.
            string machine = index == 0 && call.Extras is not { IsClaim: true } ? call.Machine : part.Address.Machine;
            if (machine == DirectoryMachine.WireName)
            {
                return "directory calls need the role Node";
            }

            foreach (TransactionStep step in part.Steps)
            {
                if (AskHost(caller, machine, step.Method, step.Key) is { } refusal)
                {
                    return refusal;
                }
            }
        }

        return null;
    }

    private string? AskHost(Principal caller, string machine, uint? tag, string? key)
    {
        if (_rule is null)
        {
            return null;
        }

        MethodContract? method = tag is null ? null : _machines.Find(machine)?.Contract.Find(tag.Value);
        if (tag is not null && method is null)
        {
            return $"the host's rule cannot judge a method of '{machine}' that this node does not know";
        }

        var request = new AccessRequest
        {
            Caller = caller.Name,
            Role = caller.Role,
            Machine = machine,
            Method = method?.Name,
            Key = key,
            IsQuery = method?.IsQuery ?? true,
        };
        try
        {
            return _rule(request) ? null
                : key is null ? $"the host's rule forbids reading across the keys of {machine}"
                : $"the host's rule forbids {ErrorText.StepName(machine, method?.Name, key)}";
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
