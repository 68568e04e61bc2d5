using System.Diagnostics;
using Dike.Client;

namespace Dike.Node.Diagnostics;

/// <summary>The span in which a handler's lines are written, because log providers take the trace from the current span.</summary>
internal static class HandlerSpan
{
    /// <returns>Null if the call has no trace.</returns>
    public static Activity? Start(string node, MachineContract machine, uint method, ActivityContext? trace) => trace is null
        ? null
        : Instrumentation.Continue($"log {machine.Name}.{machine.Find(method)?.Name}", trace, [new(Instrumentation.NodeTag, node)]);
}
