using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The system commands about messages and effects. <see cref="OutboxRules"/> applies them.</summary>
internal abstract record OutboxCommand(SystemCommandKind Kind) : SystemCommand(Kind)
{
    public override bool IsCallable => this is Delivery { IsLocal: false } or OrderMessage;

    public static OutboxCommand? TryRead(ref WireReader reader) => (SystemCommandKind)reader.Byte() switch
    {
        (SystemCommandKind.Messages or SystemCommandKind.Results) and var kind => Delivery.Read(kind, ref reader),
        (SystemCommandKind.LocalMessages or SystemCommandKind.LocalResults) and var kind => Delivery.Read(kind, ref reader),
        SystemCommandKind.Acknowledge => new Acknowledge(reader.List(static (ref item) => item.Int64())),
        SystemCommandKind.GiveUp => new GiveUp(reader.Int64(), reader.String(int.MaxValue)),
        SystemCommandKind.OutboxOrder => new OrderMessage(OutboxOrder.Read(ref reader)),
        SystemCommandKind.TimeOutRequests => new TimeOutRequests(),
        SystemCommandKind.WithdrawCall => new WithdrawCall(reader.Int64(), reader.Guid(), reader.Bool()),
        _ => null,
    };
}

/// <summary>From the group's leader: these messages have arrived, or these effects without a result command have succeeded.</summary>
internal sealed record Acknowledge(ImmutableArray<long> Sequences) : OutboxCommand(SystemCommandKind.Acknowledge)
{
    protected override void Write(WireWriter writer) => writer.List(Sequences, writer.Int64);
}

/// <summary>From the group's leader: an effect has ended and no command can be told, so it becomes a dead letter.</summary>
internal sealed record GiveUp(long Sequence, string Reason) : OutboxCommand(SystemCommandKind.GiveUp)
{
    protected override void Write(WireWriter writer)
    {
        writer.Int64(Sequence);
        writer.String(Reason);
    }
}

/// <summary>From the group's leader: the log time has passed the timeout of some requests.</summary>
internal sealed record TimeOutRequests() : OutboxCommand(SystemCommandKind.TimeOutRequests)
{
    protected override void Write(WireWriter writer)
    {
    }
}

/// <summary>From the group's leader: a call that its workflow has stopped is for a ring that does not exist.</summary>
/// <param name="Sequence">That of its message.</param>
/// <param name="Id">The call's id.</param>
/// <param name="IsUnsent">Whether no leader has ever sent it.</param>
internal sealed record WithdrawCall(long Sequence, Guid Id, bool IsUnsent) : OutboxCommand(SystemCommandKind.WithdrawCall)
{
    public override int Level => FeatureLevels.WithdrawnCalls;

    protected override void Write(WireWriter writer)
    {
        writer.Int64(Sequence);
        writer.Guid(Id);
        writer.Bool(IsUnsent);
    }
}

/// <summary>From an operator, or from the leader that ends a restore.</summary>
internal sealed record OrderMessage(OutboxOrder Order) : OutboxCommand(SystemCommandKind.OutboxOrder)
{
    protected override void Write(WireWriter writer) => Order.Write(writer);
}
