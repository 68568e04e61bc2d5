using Dike.Wire;

namespace Dike.Backup;

/// <summary>One pass of a backup through a node, which converts it to its own build. Only a node has the migration methods.</summary>
/// <param name="calls">With an id that only this pass has.</param>
/// <param name="node">The node.</param>
/// <param name="payloadBytes">The largest piece in either direction.</param>
/// <param name="take">Gets the converted pages. Null for a trial before anything is written.</param>
internal sealed class RestoreConversion(BackupCalls calls, string node, int payloadBytes, Func<ReadOnlyMemory<byte>, Task>? take)
{
    private long _number;

    public async Task RunAsync(BackupReader reader, IProgress<BackupProgress>? progress)
    {
        await SendAsync(Payloads.Encode(writer =>
        {
            writer.Int32(payloadBytes);
            reader.Manifest.Write(writer);
        })).ConfigureAwait(false);
        await reader.ReadPagesAsync(SendAsync, take is null ? BackupStage.Verifying : BackupStage.Restoring, progress).ConfigureAwait(false);
        await SendAsync(default).ConfigureAwait(false);
    }

    private async Task SendAsync(ReadOnlyMemory<byte> block)
    {
        ReadOnlyMemory<byte> rest = Payloads.Encode(writer => writer.Bytes(block.Span));
        ReadOnlyMemory<byte> page;
        do
        {
            int count = Math.Min(rest.Length, payloadBytes);
            page = await CallAsync(rest[..count]).ConfigureAwait(false);
            rest = rest[count..];
            await (take?.Invoke(page) ?? Task.CompletedTask).ConfigureAwait(false);
        }
        while (!rest.IsEmpty || !page.IsEmpty);
    }

    private async Task<ReadOnlyMemory<byte>> CallAsync(ReadOnlyMemory<byte> piece)
    {
        try
        {
            return (await calls.ToNodeAsync(node, BackupAction.Convert, _number++, piece).ConfigureAwait(false)).Value;
        }
        catch (CommandRejectedException error) when (take is null && error.RejectionCode != BackupCall.InterruptedCode)
        {
            throw new ContractMismatchException($"Nothing was restored. {error.RejectionMessage}", CommandId.None);
        }
        catch (CommandRejectedException error)
        {
            throw new DikeUnavailableException(error.Message, CommandId.None, take is null ? Outcome.NotApplied : Outcome.Unknown);
        }
    }
}
