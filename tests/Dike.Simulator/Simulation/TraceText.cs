using System.Globalization;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Testing.Checkers;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>The events of a <see cref="RunTrace"/> in words, for whoever reads the trace of a failing seed.</summary>
internal static class TraceText
{
    /// <summary>What an event says.</summary>
    public static string Of(TraceEvent what, long first, long second, object? about) => what switch
    {
        TraceEvent.Said => $"{about}",
        TraceEvent.Started => Text($"starts as incarnation {first}, boot {second}"),
        TraceEvent.Crashed => $"dies: {about}",
        TraceEvent.Forgot => Text($"has lost records that were not synced: {first}"),
        TraceEvent.Stopped => $"is down: {about}",
        TraceEvent.Turn => Text($"turn, inputs: {first}{(second == 0 ? "" : ", tick")}"),
        TraceEvent.Sent => Text($"-> {Node(first)} {(FrameKind)High(second)} {Low(second)} B{Content(about)}"),
        TraceEvent.Lost => Text($"-> {Node(first)} {(FrameKind)second} is lost{Content(about)}"),
        TraceEvent.Delivered => Text($"<- {Node(first)}{Content(about)}"),
        TraceEvent.LinkUp => Text($"connects to {Node(first)} by link {second}"),
        TraceEvent.LinkDown => Text($"loses link {second} to {Node(first)}: {about}"),
        TraceEvent.Appended => Text($"group {first} appends {ReplicaText.Of((LogWrite)about!)}"),
        TraceEvent.Synced => Text($"has synced through position {first}"),
        TraceEvent.Decided => Text($"group {High(first)} knows as decided {ReplicaText.Of((EntryBatch)about!)}"),
        TraceEvent.Became => Text($"group {High(first)} {(ReplicaRole)Low(first)} c{High(second)} as replica {Low(second)}"),
        TraceEvent.Led => Text($"group {High(first)} leads c{Low(first)} in ballot {about}"),
        TraceEvent.Followed => Text($"group {first} leads no more"),
        TraceEvent.Asked => Text($"<- a client: {(FrameKind)first}{Call(about)}"),
        TraceEvent.Answered => Text($"-> a client: {(FrameKind)first}{(second == 0 ? "" : $" {(CallStatus)second}")}{Answer(about)}"),
        TraceEvent.Called => Text($"client {High(first)} begins call {Low(first)}: {(OperationKind)second} {about}"),
        TraceEvent.Returned => about is Operation ended ? Text($"client {High(first)} ends {OperationText.Of(ended)}") : Text($"client {High(first)} ends call {Low(first)}"),
        TraceEvent.FaultBegins => $"fault begins: {Fault((PlannedFault)about!)}",
        TraceEvent.FaultEnds => $"fault ends: {Fault((PlannedFault)about!)}",
    };

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private static string Node(long index) => SimulatedNode.NameOf((int)index);

    private static string Nodes(uint bits) => string.Join(' ', Enumerable.Range(0, 32).Where(index => (bits >> index & 1) != 0).Select(SimulatedNode.NameOf));

    private static long High(long packed) => packed >> 32;

    private static uint Low(long packed) => (uint)packed;

    private static string Content(object? input) => input switch
    {
        PeerMessagesReceived messages => $": {string.Join("; ", messages.Envelopes.Select(ReplicaText.Of))}",
        HeartbeatReceived { Heartbeat: var heartbeat } => Text($": beat {heartbeat.Counter} of boot {heartbeat.Boot}, hears {Nodes(heartbeat.Heard)}"),
        _ => "",
    };

    private static string Call(object? frame) => frame is Call call
        ? Text($" {call.Correlation}, attempt {call.Attempt}: group {call.Group} {SimulatedCalls.NameOf(call.Method)}('{call.Key}') {(call.IsQuery ? call.Consistency : call.CommandId)}")
        : "";

    private static string Answer(object? frame) => frame is CallResult result ? Text($" {result.Correlation}, slot {result.Slot} {result.Code} {result.Message}").TrimEnd() : "";

    /// <summary>All that a plan says of a fault, in the order of <see cref="PlannedFault"/>.</summary>
    private static string Fault(PlannedFault fault) => string.Concat(
        fault.Kind,
        fault.Node < 0 ? "" : $" {Node(fault.Node)}",
        fault.Other < 0 ? "" : $" and {Node(fault.Other)}",
        fault.LengthMs == 0 ? "" : Text($", {fault.LengthMs} ms"),
        fault.Rate == 0 ? "" : Text($", rate {fault.Rate}"),
        fault.Kind == FaultKind.MessageLoss ? $", {ReplicaText.KindOf(fault.Variant)}" : fault.Variant == 0 ? "" : Text($", variant {fault.Variant}"));
}
