using System.Buffers;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Answers <see cref="ScanKind.ChosenKeys"/>. All keys of one answer are read at one slot.</summary>
internal static class ChosenKeyReads
{
    /// <summary>An answer ends with the key that reaches this, because commands wait while it is made. The client asks again for the rest.</summary>
    public const int MostBytes = 1 << 20;

    public static StoredResult Run(Call call, ChosenKeys keys, AppliedRing applier, long utcTicks, ApplyOutputs outputs)
    {
        var output = new ArrayBufferWriter<byte>();
        long importLimit = applier.States.ImportedBytes + Scans.ImportBytes;
        foreach (string key in keys.All)
        {
            StoredResult result = applier.Query(call, key, utcTicks);
            if (result.Status == CallStatus.ContractMismatch)
            {
                return result;
            }

            Invariant.Require(result.Status is CallStatus.Done or CallStatus.Rejected or CallStatus.Failed, $"a query came to {result.Status}");
            if (result.TakeError() is { } thrown)
            {
                var failed = new FailedHandler(applier.Contract, call.Method, key, applier.Applied, thrown);
                outputs.FailedHandlers.Add(failed with { Trace = call.Extras?.TraceOrNull });
            }

            new KeyOutcome(result.Status, result.Code, result.LocalMessage ?? result.Message, result.Value).Write(new WireWriter(output));
            if (output.WrittenCount >= MostBytes || applier.States.ImportedBytes >= importLimit)
            {
                break;
            }
        }

        return StoredResult.Done(applier.Applied, output.WrittenMemory);
    }
}
