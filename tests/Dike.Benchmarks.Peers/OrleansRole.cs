using System.Net;
using Dike.Benchmarks.Control;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dike.Benchmarks.Peers;

/// <summary>A silo when told to listen, its client when told to join. Both have default settings.</summary>
internal sealed class OrleansRole
{
    private readonly ClosedLoop<TimeoutException> _loop = new();
    private IHost? _host;

    public async Task<Answer> AnswerAsync(Order order)
    {
        switch (order.Kind)
        {
            case OrderKind.Listen:
                IPEndPoint[] ports = FreePorts.Take(2);
                _host = await new HostBuilder().UseOrleans(silo => silo.UseLocalhostClustering(ports[0].Port, ports[1].Port)).StartAsync();
                return new Answer { Address = ports[1].ToString() };
            case OrderKind.Join:
                int gateway = IPEndPoint.Parse(order.Addresses[0]).Port;
                _host = await new HostBuilder().UseOrleansClient(client => client.UseLocalhostClustering(gateway)).StartAsync();
                return new Answer();
            case OrderKind.Run:
                return new Answer { Result = await _loop.RunAsync(order.Load!, CallOf) };
            default:
                return new Answer();
        }
    }

    private Func<ValueTask> CallOf(string key)
    {
        IRegisterGrain grain = _host!.Services.GetRequiredService<IClusterClient>().GetGrain<IRegisterGrain>(key);
        byte[] value = new byte[Load.ComparedPayload];
        return () => grain.Put(value);
    }
}

internal interface IRegisterGrain : IGrainWithStringKey
{
    ValueTask Put([Immutable] byte[] value);
}

internal sealed class RegisterGrain : Grain, IRegisterGrain
{
    public byte[] Value { get; private set; } = [];

    public ValueTask Put(byte[] value)
    {
        Value = value;
        return ValueTask.CompletedTask;
    }
}
