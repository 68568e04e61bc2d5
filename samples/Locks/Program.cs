using Dike.Node;
using Locks;

long highestToken = 0;
DirectoryInfo data = Directory.CreateTempSubdirectory("dike-locks-");
try
{
    var options = new DikeNodeOptions
    {
        Node = { Name = "locks", Listen = "127.0.0.1:0", DataDirectory = data.FullName },

        // This also limits how long Acquire waits.
        Client = { Timeout = TimeSpan.FromMinutes(1) },
    };
    options.StateMachines.AddRing<Lease>();
    await using DikeNode node = await DikeNode.StartAsync(options);
    ILease report = node.Client.Lease("report");

    Grant first = await report.AcquireAsync("worker-1", TimeSpan.FromSeconds(1));
    Write(first);

    Console.WriteLine("worker-1 stalls, and worker-2 waits until that lease expires");
    Grant second = await report.AcquireAsync("worker-2", TimeSpan.FromSeconds(30));
    Write(second);

    Console.WriteLine("worker-1 continues as if it still held the lock");
    Write(first);
    await report.ReleaseAsync(second.Token);
}
finally
{
    data.Delete(recursive: true);
}

// Stands for the protected resource, such as a database row. A real one must check the token and write in one atomic step.
void Write(Grant grant)
{
    highestToken = Math.Max(highestToken, grant.Token);
    Console.WriteLine($"{grant.Owner} writes with token {grant.Token}: {(grant.Token == highestToken ? "accepted" : "refused")}");
}
