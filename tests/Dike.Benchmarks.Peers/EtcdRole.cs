using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using Dike.Benchmarks.Control;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Dike.Benchmarks.Peers;

/// <summary>Starts three etcd members with default settings, and calls their leader over gRPC.</summary>
internal sealed class EtcdRole(string directory)
{
    private const int Members = 3;

    private readonly ClosedLoop<RpcException> _loop = new();
    private readonly List<Process> _members = [];
    private KV.KVClient? _leader;

    public async Task<Answer> AnswerAsync(Order order)
    {
        switch (order.Kind)
        {
            case OrderKind.Join:
                AppDomain.CurrentDomain.ProcessExit += (_, _) => _members.ForEach(member => member.Kill());
                IPEndPoint[] ports = FreePorts.Take(2 * Members);
                Start(ports[..Members], ports[Members..]);
                _leader = new KV.KVClient(await FindLeaderAsync(ports[..Members]));
                return new Answer();
            case OrderKind.Run:
                return new Answer { Result = await _loop.RunAsync(order.Load!, key => CallOf(order.Load!, key)) };
            default:
                return new Answer { CpuSeconds = _members.Sum(member => member.TotalProcessorTime.TotalSeconds) };
        }
    }

    private static async Task<GrpcChannel> FindLeaderAsync(IPEndPoint[] members)
    {
        string problem = "no member leads";
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        for (int attempt = 0; attempt < 150 && await timer.WaitForNextTickAsync(); attempt++)
        {
            var handler = new SocketsHttpHandler { EnableMultipleHttp2Connections = true, UseProxy = false };
            var channel = GrpcChannel.ForAddress($"http://{members[attempt % Members]}", new() { HttpHandler = handler, DisposeHttpClient = true });
            try
            {
                StatusResponse status = await new Maintenance.MaintenanceClient(channel).StatusAsync(new(), deadline: DateTime.UtcNow.AddSeconds(2));
                if (status.Leader == status.Header.MemberId)
                {
                    return channel;
                }
            }
            catch (RpcException error)
            {
                problem = error.Status.Detail;
            }

            channel.Dispose();
        }

        throw new TimeoutException($"etcd did not become ready: {problem}");
    }

    private static PutRequest PutOf(string key) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(new byte[Load.ComparedPayload]) };

    private void Start(IPEndPoint[] clients, IPEndPoint[] peers)
    {
        for (int member = 0; member < Members; member++)
        {
            string data = Path.Combine(directory, $"m{member}");
            string[] arguments =
            [
                "--name", $"m{member}", "--data-dir", data, "--logger", "zap", "--log-level", "error", "--log-outputs", data + ".log",
                "--listen-client-urls", $"http://{clients[member]}", "--advertise-client-urls", $"http://{clients[member]}",
                "--listen-peer-urls", $"http://{peers[member]}", "--initial-advertise-peer-urls", $"http://{peers[member]}",
                "--initial-cluster", string.Join(',', peers.Select((peer, index) => $"m{index}=http://{peer}")),
            ];
            try
            {
                _members.Add(Process.Start("etcd", arguments));
            }
            catch (Win32Exception error)
            {
                throw new IOException("etcd could not be started. Install it (Debian: etcd-server), or leave it out with --only.", error);
            }
        }
    }

    private Func<ValueTask> CallOf(Load load, string key)
    {
        PutRequest put = PutOf(key);
        var read = new RangeRequest { Key = put.Key };
        var both = new TxnRequest { Success = { new Operation { Put = put }, new Operation { Put = PutOf(key + "-second") } } };
        return load switch
        {
            { IsRead: true } => () => new ValueTask(_leader!.RangeAsync(read).ResponseAsync),
            { IsTransaction: true } => () => new ValueTask(_leader!.TxnAsync(both).ResponseAsync),
            _ => () => new ValueTask(_leader!.PutAsync(put).ResponseAsync),
        };
    }
}
