using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Liveness;
using Dike.Node.Security;
using Dike.Node.Shards;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>
/// A connection that somebody made to this node. The first frame must be a Hello that <see cref="HandshakeRule"/> accepts; what may follow depends on the
/// role. Anything else closes the connection with one line in the log and no other effect. Called by the connection's reading task.
/// </summary>
internal sealed class InboundConnection(IConnection connection, Acceptor acceptor) : IFrameReceiver, IAnswerSink
{
    private const int SmallResultBytes = 1 << 10;

    private readonly long _connected = acceptor.Moment;
    private readonly LinkReader _reader = new();
    private ReaderLease _lease;
    private Principal? _caller;
    private ConnectionRole? _role;
    private int _member = -1;
    private PeerStart? _asking;
    private RunningPeers.Sender? _sender;
    private RosterLink? _admitted;
    private volatile CallerConversions? _conversions;
    private long _link;
    private ushort _buildLevel;
    private bool _hasSentFrame;
    private volatile bool _isHandshaken;

    /// <inheritdoc/>
    public ConnectionBudget Budget { get; } = new(acceptor.MaxConnectionInFlightBytes) { QueuedAnswerBytes = () => connection.QueuedBytes };

    /// <summary>Whether a Hello has been accepted or refused.</summary>
    public bool IsHandshaken => _isHandshaken;

    public bool IsClient => _role == ConnectionRole.Client;

    /// <inheritdoc/>
    public int? UnauthenticatedFrameBytes =>
        _caller is null && connection.RemoteIdentity is { Role: not DikeRole.Node } ? Authenticator.MaxHelloBytes : null;

    /// <inheritdoc/>
    public TimeSpan ThreadIdleTimeout => ReaderThreads.IdleTimeoutOf(_lease);

    /// <inheritdoc/>
    public void OnThreadReleased() => acceptor.Readers.Release(ref _lease);

    /// <inheritdoc/>
    public void OnOpened()
    {
        if (acceptor.Gate.RefuseTransport(connection) is { } refusal)
        {
            Refuse(refusal);
        }
    }

    /// <inheritdoc/>
    public void Answer(Frame answer)
    {
        if (_conversions is { } conversions && answer is CallResult result)
        {
            answer = conversions.Give(result).Within(acceptor.Local.MaxFrameBytes - FrameHeader.Size);
        }

        if (answer is CallResult { Value.Length: > SmallResultBytes } large && connection.IsBehind)
        {
            // Queries wait for room, but a decided command cannot. Its session keeps the result for the client's retry.
            answer = new CallResult(large.Correlation, CallStatus.LeadershipLost, Outcome.Unknown, 0, CallResult.CongestedCode, "", default);
        }

        if (!connection.Send(answer))
        {
            // A caller that does not read its answers must notice that one is lost: it asks again on a new connection, under the same command id.
            connection.Abort("it does not read its answers");
        }
    }

    /// <inheritdoc/>
    public void OnFrame(IConnection connection, FrameKind kind, ReadOnlySpan<byte> body)
    {
        _hasSentFrame = true;
        switch (_role)
        {
            case null when kind == FrameKind.Hello && !_isHandshaken:
                OnHello((Hello)FrameCodec.Read(kind, body));
                break;
            case ConnectionRole.Client:
                if (_lease == ReaderLease.Spare && kind == FrameKind.Call)
                {
                    acceptor.Readers.Release(ref _lease);
                }

                if (acceptor.Gate.Authorizer.Admit(_caller!, connection, kind, body) is { } request)
                {
                    OnRequest(request);
                }

                break;
            case ConnectionRole.Peer when _link != 0:
                NodeMetrics.PeerFrames.Add(1, NodeMetrics.Node(acceptor.Local.Identity.Name));
                OnPeerFrame(PeerFrames.Read(_member, _link, kind, body));
                break;
            case ConnectionRole.Founding when kind == FrameKind.MapExchange:
                connection.Send(kind, acceptor.Local.Exchanger!.Answer(_asking!, MapExchange.Read(body)).Write);
                break;
            case ConnectionRole.Founding when kind == FrameKind.FoundingProbe:
                connection.Send(FrameKind.FoundingAnswer, acceptor.Local.MakeFoundingAnswer(_asking!.Name, FoundingProbe.Read(body)).Write);
                break;
            default:
                string expected = _role is { } role ? $"the connection is of role {role}" : "a Hello comes first";
                throw new InvalidFrameException($"a {kind} frame of {body.Length} bytes does not belong here: {expected}");
        }
    }

    /// <inheritdoc/>
    public void OnRead()
    {
        if (_role == ConnectionRole.Client)
        {
            acceptor.Queue.Work();
        }
        else if (_link != 0)
        {
            _reader.Leave(_sender!.HeardMs = acceptor.Local.Platform.MonotonicMs);
            acceptor.Queue.Work();
            _reader.Return(acceptor.Local.Platform.MonotonicMs);
        }
    }

    /// <inheritdoc/>
    public void OnClosed(IConnection connection, string reason)
    {
        if (_link != 0)
        {
            acceptor.Running.Remove(_sender!);
            acceptor.Local.Features.Earlier.Closed(_asking!.Name, _link);
            acceptor.Queue.Post(new LinkClosed(_member, LinkDirection.Incoming, _link, reason));
        }
        else if (_role == ConnectionRole.Client)
        {
            acceptor.Queue.Post(new OwnerGone(this));
        }

        if (_admitted is { } link)
        {
            // Behind the word to the shard: whoever is let in next opens a link that the shard hears of after the end of this one.
            acceptor.Local.Roster!.Close(link);
        }

        acceptor.Readers.Release(ref _lease);
        acceptor.OnClosed(connection, reason, _hasSentFrame);
    }

    private void OnRequest(Frame request)
    {
        if (request is Call { Extras.CallerSchema: { } schema } call)
        {
            _conversions ??= new CallerConversions(acceptor.Local.Machines, acceptor.Local.Identity.Name);
            request = _conversions.Take(call, schema);
            if (request is CallResult refusal)
            {
                Answer(refusal);
                return;
            }
        }

        acceptor.Router.OnFrame(this, request);
    }

    private void Refuse(string reason)
    {
        connection.Send(new Refused(reason));
        _ = connection.CloseAsync(reason);
    }

    private void OnHello(Hello hello)
    {
        _isHandshaken = true;

        // Authentication comes first, because a peer's Hello can fence a member.
        string? refusal = acceptor.Gate.Refuse(connection, hello, out _caller) ?? acceptor.Refuse(hello, _connected, connection.Abort, out _admitted);
        if (refusal is not null)
        {
            Refuse(refusal);
            return;
        }

        // A bootstrap probe is short, and counts as a handshake until it ends.
        if (hello.Role != ConnectionRole.Founding)
        {
            acceptor.Gate.OnWelcomed(connection);
        }

        _buildLevel = hello.Extensions.FeatureLevel;

        // The Welcome is queued before the role is open: it is the first frame the other end sees.
        connection.Send(acceptor.Local.MakeWelcome(hello.Role, Protocols.Choose(hello)!.Value));
        if (HandshakeRule.IsOwn(hello, acceptor.Local))
        {
            // A node that dials all seeds finds itself among them and learns from the Welcome which one it is. The connection never gets a role: whatever
            // else came on it would be this node's own word about itself, from whoever can repeat a Welcome.
            _ = connection.CloseAsync("a node is no peer of itself");
            return;
        }

        _role = hello.Role;
        _asking = PeerStart.Of(hello);
        _lease = IsClient && connection is not InProcessConnection ? acceptor.Readers.Take() : ReaderLease.Uncounted;
        if (hello.Role == ConnectionRole.Peer)
        {
            _member = _admitted!.Place;
            _sender = acceptor.Running.Add(_asking);
            _link = acceptor.NextLink();
            acceptor.Local.Features.Earlier.Opened(hello.NodeName, _link, _buildLevel);
            BuildContracts? contracts = hello.Contracts == acceptor.Local.Contracts ? null : new BuildContracts(hello.NodeName, hello.Contracts);
            acceptor.Queue.Post(new LinkOpened(_member, hello.Incarnation, LinkDirection.Incoming, _link, null) { Reader = _reader, Contracts = contracts });
        }
    }

    private void OnPeerFrame(ShardInput input)
    {
        BuildReport? build = (input as HeartbeatReceived)?.Heartbeat.Build;
        if (!EarlierPeers.Includes(_buildLevel) || acceptor.Local.Features.Earlier.Admits(_asking!.Name, _link, build))
        {
            acceptor.Queue.PostQuietly(input);
        }
    }
}
