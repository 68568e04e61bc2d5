using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>The rule of each fault that the engine finds. The arguments of all their messages are the handler, the path and the advice.</summary>
internal static class HandlerRules
{
    public static DiagnosticDescriptor Of(Fault fault) => fault switch
    {
        Fault.Clock => DIKE0001_ClockInHandler.Descriptor,
        Fault.Random => DIKE0002_RandomnessInHandler.Descriptor,
        Fault.Guid => DIKE0003_GuidInHandler.Descriptor,
        Fault.IO => DIKE0004_InputOutputInHandler.Descriptor,
        Fault.Order => DIKE0005_HashOrderInHandler.Descriptor,
        Fault.Declared => DIKE0006_DeclaredNondeterministic.Descriptor,
        Fault.Unknown => DIKE0007_UnknownCode.Descriptor,
        Fault.TimeZone => DIKE0030_TimeZoneInHandler.Descriptor,
        Fault.Identity => DIKE0031_HashCodeInHandler.Descriptor,
        Fault.Culture => DIKE0032_CultureInHandler.Descriptor,
        Fault.Environment => DIKE0033_EnvironmentInHandler.Descriptor,
        Fault.Thread => DIKE0034_ThreadsInHandler.Descriptor,
        Fault.Cancellation => DIKE0035_CancellationInHandler.Descriptor,
        Fault.Log => DIKE0036_LoggingInHandler.Descriptor,
        Fault.Static => DIKE0037_StaticInHandler.Descriptor,
        Fault.Float => DIKE0038_FloatingPointInHandler.Descriptor,
        Fault.Reflection => DIKE0039_ReflectionInHandler.Descriptor,
        Fault.GC => DIKE0040_CollectorInHandler.Descriptor,
        Fault.Exception => DIKE0041_ExceptionDetailInHandler.Descriptor,
        Fault.Memory => DIKE0042_UninitializedMemoryInHandler.Descriptor,
        Fault.Unsafe => DIKE0043_UnsafeCodeInHandler.Descriptor,
        Fault.Dynamic => DIKE0044_DynamicInHandler.Descriptor,
        Fault.Services => DIKE0045_ServicesInHandler.Descriptor,
        Fault.Configuration => DIKE0128_ConfigurationInHandler.Descriptor,
        Fault.Regex => DIKE0046_RegexInHandler.Descriptor,
        Fault.Json => DIKE0047_JsonInHandler.Descriptor,
        Fault.ReplyWrite => DIKE0050_StateChangedInReply.Descriptor,
        Fault.ReplyRead => DIKE0051_StateReadInReply.Descriptor,
        Fault.QueryWrite => DIKE0052_StateChangedInQuery.Descriptor,
        Fault.Escape => DIKE0053_StateEscapes.Descriptor,
        Fault.BroadCatch => DIKE0054_BroadCatch.Descriptor,
        Fault.Unbounded => DIKE0055_UnboundedHandler.Descriptor,
        Fault.CommandCall => DIKE0056_CommandCallsCommand.Descriptor,
        Fault.DiscardedReply => DIKE0057_DiscardedReply.Descriptor,
        Fault.ChangedCapture => DIKE0058_CapturedLocalChanged.Descriptor,
        Fault.LateRejection => DIKE0059_RejectedAfterChange.Descriptor,
        Fault.ReplyRun => DIKE0060_ReplyCodeInHandler.Descriptor,
        Fault.SnapshotWrite => DIKE0062_StateChangedBySnapshot.Descriptor,
        Fault.SameObject => DIKE0063_PlacesComparedByIdentity.Descriptor,
        Fault.DerivedCollection => DIKE0073_DerivedCollectionIsStored.Descriptor,
        Fault.LineEnding => DIKE0074_LineEndingInLiteral.Descriptor,
        Fault.EffectCall => DIKE0081_HandlerCallsEffect.Descriptor,
        Fault.LostRequest => DIKE0082_RequestIsLost.Descriptor,
        Fault.LostWrite => DIKE0155_WriteIsLost.Descriptor,
    };

    public static DiagnosticSeverity SeverityOf(Verdict verdict) =>
        verdict == Verdict.Error ? DiagnosticSeverity.Error : verdict == Verdict.Warning ? DiagnosticSeverity.Warning : DiagnosticSeverity.Info;

    /// <summary>A diagnostic at the first step, in the handler itself, or at the machine that inherits it, with each further one attached. The compiler takes no place in another project.</summary>
    public static Diagnostic Say(Finding finding, Compilation project, Location root, string name, string path, Location? heir = null)
    {
        Location[] places = [.. finding.PlacesIn(project).DefaultIfEmpty(root)];
        return Diagnostic.Create(Of(finding.Fault), heir ?? places[0], SeverityOf(finding.Verdict), places.Skip(heir is null ? 1 : 0), properties: null, name, path, finding.Advice);
    }
}
