using System.Diagnostics;
using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>The final outcome of an effect, which its leader has yet to log.</summary>
internal sealed record EffectEnd(EffectPolicy Policy, OutboxItem Effect, AttemptOutcome Outcome, ActivityContext? Trace);
