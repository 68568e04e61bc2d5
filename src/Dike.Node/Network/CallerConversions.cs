using System.Collections.Concurrent;
using Dike.Client;
using Dike.Migration;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>
/// Converts the calls of one connection that bring their <see cref="CallExtras.CallerSchema"/>, and their answers. Groups see only calls in
/// this build's layout. Calls come from the connection's reading task, and answers from any thread.
/// </summary>
internal sealed class CallerConversions(StateMachineCollection machines, string node)
{
    private const int MaxFits = 256;

    private readonly Dictionary<(MachineSchema Caller, uint Method), CallFit?> _fits = [];
    private readonly ConcurrentDictionary<long, (bool IsQuery, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Convert)> _open = [];

    /// <summary>The call in this build's layout, or the answer that refuses it.</summary>
    public Frame Take(Call call, string schema)
    {
        try
        {
            call = call with { Extras = call.Extras! with { CallerSchema = null } };
            if (call.Scan is { ReadsEvents: true })
            {
                return TakeFeed(call, schema);
            }

            List<ValueConverter?> results = [];
            ReadOnlyMemory<byte> arguments = MachineCalls.Rewrite(call.Machine, new(call.Method, call.Key, call.Arguments), (machine, step) =>
            {
                CallFit? fit = FitOf(schema, machine, step.Method);
                results.Add(fit?.Result);
                return fit?.ToNode(step.Arguments) ?? step.Arguments;
            });
            _open[call.Correlation] = (call.IsQuery, value => call.Method == TransactionPart.Tag
                ? CallTranslation.ConvertValues(value.Span, results)
                : CallTranslation.ConvertValue(value, call.Scan, results[0]));
            return call with { Arguments = arguments };
        }
        catch (MigrationException refusal)
        {
            return Answer.ContractMismatch(new CallTicket(this, call.Correlation), refusal.Message);
        }
    }

    /// <summary>The answer in its caller's layout.</summary>
    public CallResult Give(CallResult answer)
    {
        if (!_open.TryRemove(answer.Correlation, out var call) || answer is not { Status: CallStatus.Done, Code: not Poll.UnchangedCode })
        {
            return answer;
        }

        try
        {
            return answer with { Value = call.Convert(answer.Value) };
        }
        catch (Exception error) when (error is MigrationException or InvalidFrameException)
        {
            return CallTranslation.Unreadable(answer, !call.IsQuery, error);
        }
    }

    private Call TakeFeed(Call call, string schema)
    {
        MachineCalls? reader = MachineCalls.Of(schema, call.Machine);
        Dictionary<uint, ValueConverter?> types = (machines.Find(call.Machine)?.Contract.Events ?? []).Select(type => type.Method.Tag)
            .Where(tag => reader?.Find(tag) is not null)
            .ToDictionary(tag => tag, tag => FitOf(schema, call.Machine, tag)?.Result);
        _open[call.Correlation] = (true, Convert);
        return call;

        ReadOnlyMemory<byte> Convert(ReadOnlyMemory<byte> value)
        {
            EventPage page = Payloads.Decode(value, EventPage.Read);
            page = page with { Layouts = [.. page.Layouts.Select(LayoutOf)], Events = [.. page.Events.Select(EventOf)] };
            return Payloads.Encode(page.Write);
        }

        EventLayout LayoutOf(EventLayout own) => types.ContainsKey(own.Tag) ? own with { Schema = reader!.Schema.Excerpt(own.Method) } : own;

        StoredEvent EventOf(StoredEvent own) => own with { Data = types.GetValueOrDefault(own.Type)?.Convert(own.Data.Span) ?? own.Data };
    }

    private CallFit? FitOf(string schema, string machine, uint tag)
    {
        if (machines.Find(machine) is not { } type || type.Contract.Find(tag) is not { } method || MachineCalls.Of(schema, machine) is not { } caller)
        {
            throw new MigrationException($"the build of node '{node}' has no method {tag:x8} of {machine}, or its caller does not describe it");
        }

        if (_fits.Count >= MaxFits)
        {
            _fits.Clear();
        }

        return _fits.TryGetValue((caller.Schema, tag), out CallFit? fit)
            ? fit
            : _fits[(caller.Schema, tag)] = CallFit.Of(caller.Schema, type.Schema, method.Name, node);
    }
}
