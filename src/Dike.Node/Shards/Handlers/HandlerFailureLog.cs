using System.Diagnostics;
using Dike.Compatibility;
using Dike.Node.Diagnostics;
using Dike.Node.Replicated;
using Dike.Workflows;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Shards;

/// <summary>Logs the stack traces of handlers, rate-limited per handler and exception type so that one bug does not hide another.</summary>
internal sealed class HandlerFailureLog(string node, ILogger logger)
{
    public const long IntervalMs = 10_000;

    private readonly Dictionary<(string Machine, uint Method, Type Error), (long NextMs, long Suppressed)> _logged = [];

    public void Write(FailedHandler failed, string ring, long nowMs)
    {
        string? method = failed.Machine.Find(failed.Method)?.Name;
        if (failed.Error is WorkflowFailedException && method == GeneratedCommands.Failed)
        {
            using Activity? ofWorkflow = HandlerSpan.Start(node, failed.Machine, failed.Method, failed.Trace);
            NodeLog.WorkflowFailed(logger, node, failed.Machine.Name, failed.Key, ring, failed.Error.Message);
            return;
        }

        (string, uint, Type) kind = (failed.Machine.Name, failed.Method, failed.Error.GetType());
        if (_logged.TryGetValue(kind, out (long NextMs, long Suppressed) last) && nowMs < last.NextMs)
        {
            _logged[kind] = (last.NextMs, last.Suppressed + 1);
            return;
        }

        _logged[kind] = (nowMs + IntervalMs, 0);
        using Activity? span = HandlerSpan.Start(node, failed.Machine, failed.Method, failed.Trace);
        NodeLog.HandlerFailed(logger, node, failed.Machine.Name, method, failed.Key, ring, failed.Slot, last.Suppressed, failed.Error);
    }
}
