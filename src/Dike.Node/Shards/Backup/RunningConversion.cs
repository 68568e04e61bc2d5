using Dike.Migration;
using Dike.Node.Directory;
using Dike.Wire;

namespace Dike.Node.Shards.Backup;

/// <summary>Answers <see cref="BackupAction.Convert"/> for one restore at a time. A repeated piece gets the same answer.</summary>
internal sealed class RunningConversion(StateMachineCollection machines, FeatureGate features)
{
    private const int IdleMs = 10 * 60_000;

    private BackupConverter? _converter;
    private (ulong Id, long Number, long AtMs, CallResult Answer)? _last;

    public CallResult Take(BackupRequest request, long nowMs)
    {
        BackupCall call = request.Call;
        if (_last is { } last && (last.Id, last.Number) == (call.Id, call.Number))
        {
            return last.Answer with { Correlation = call.Correlation };
        }

        if (call.Number != (_last?.Id == call.Id ? _last.Value.Number + 1 : 0) || (call.Number > 0 && _converter is null))
        {
            return request.Interrupted("the node restarted, or another restore began. Run it again");
        }

        _converter = call.Number == 0 ? new BackupConverter(machines, features) : _converter;
        _last = (call.Id, call.Number, nowMs, Convert(request, _converter!));
        return _last.Value.Answer;
    }

    public void Expire(long nowMs)
    {
        if (nowMs - _last?.AtMs > IdleMs)
        {
            (_converter, _last) = (null, null);
        }
    }

    private CallResult Convert(BackupRequest request, BackupConverter converter)
    {
        try
        {
            converter.Write(request.Call.Payload.Span);
            return request.Done(converter.ReadPage());
        }
        catch (Exception error) when (error is MigrationException or InvalidFrameException or OutOfMemoryException)
        {
            _converter = null;
            return request.Failed(FrameLimits.Shorten(error.Message, FrameLimits.MaxMessageBytes));
        }
    }
}
