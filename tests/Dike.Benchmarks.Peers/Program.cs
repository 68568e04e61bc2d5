using System.Globalization;
using Dike.Benchmarks;
using Dike.Benchmarks.Control;
using Dike.Benchmarks.Peers;

Func<Order, Task<Answer>>? role = args switch
{
    ["orleans", _, "--limit", _] => new OrleansRole().AnswerAsync,
    ["etcd", string directory, "--limit", _] => new EtcdRole(directory).AnswerAsync,
    ["dotnext", string directory, "--limit", _] => new DotNextRole(directory).AnswerAsync,
    _ => null,
};
if (role is null)
{
    await Console.Error.WriteLineAsync("The 'compare' verb of Dike.Benchmarks starts this program. See docs/reference/benchmarks.md.");
    return ExitCode.WrongUsage;
}

try
{
    return await ControlLoop.RunAsync(role, TimeSpan.FromSeconds(int.Parse(args[^1], CultureInfo.InvariantCulture)));
}
catch (Exception error) when (error is IOException or TimeoutException)
{
    await Console.Error.WriteLineAsync(error.Message);
    return ExitCode.Failed;
}
