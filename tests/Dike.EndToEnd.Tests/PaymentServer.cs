using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Dike.EndToEnd.Tests;

/// <summary>An HTTP service on loopback that charges once for each id in <c>POST /order/id</c>. A seed decides each order's first faults.</summary>
internal sealed class PaymentServer : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<string, ConcurrentQueue<Fault>> _faults;
    private readonly Task _accepting;
    private volatile Hold? _hold;
    private int _receipts;

    public PaymentServer(int seed, IEnumerable<string> orders)
    {
        var random = new Random(seed);
        _faults = orders.ToDictionary(order => order, _ => new ConcurrentQueue<Fault>(random.GetItems(Enum.GetValues<Fault>(), 2)));
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public enum Fault
    {
        None,
        Fail,
        Hang,
        DropReply,
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    public ConcurrentQueue<(string Order, Guid Id, Fault Fault)> Requests { get; } = new();

    /// <summary>The receipt of each charge.</summary>
    public ConcurrentDictionary<(string Order, Guid Id), string> Charges { get; } = new();

    /// <summary>Makes an order's requests hang until <see cref="Release"/>, and waits until the next one has been charged.</summary>
    public Task HoldAsync(string order) => (_hold = new Hold(order, new(TaskCreationOptions.RunContinuationsAsynchronously))).Charged.Task;

    public void Release() => _hold = null;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> served = [];
        try
        {
            while (true)
            {
                served.Add(ServeAsync(await _listener.AcceptSocketAsync(_stop.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(served);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        try
        {
            using var reader = new StreamReader(new NetworkStream(socket, ownsSocket: true));
            List<string> head = [];
            while (await reader.ReadLineAsync(_stop.Token) is { Length: > 0 } line)
            {
                head.Add(line);
            }

            if (head.FirstOrDefault()?.Split(' ', '/') is ["POST", "", var order, var id, "HTTP", _])
            {
                await AnswerAsync(order, Guid.Parse(id), reader);
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The node was killed, or the test has ended.
        }
    }

    private async Task AnswerAsync(string order, Guid id, StreamReader reader)
    {
        Hold? hold = _hold is { } current && current.Order == order ? current : null;
        Fault fault = hold is not null ? Fault.Hang : _faults[order].TryDequeue(out Fault next) ? next : Fault.None;
        Requests.Enqueue((order, id, fault));
        string body = fault == Fault.Fail ? "" : Charges.GetOrAdd((order, id), _ => $"receipt-{Interlocked.Increment(ref _receipts)}");
        hold?.Charged.TrySetResult();
        if (fault == Fault.Hang)
        {
            await reader.ReadToEndAsync(_stop.Token);
        }
        else if (fault != Fault.DropReply)
        {
            string status = fault == Fault.Fail ? "503 Service Unavailable" : "200 OK";
            string response = $"HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}";
            await reader.BaseStream.WriteAsync(Encoding.ASCII.GetBytes(response), _stop.Token);
        }
    }

    private sealed record Hold(string Order, TaskCompletionSource Charged);
}
