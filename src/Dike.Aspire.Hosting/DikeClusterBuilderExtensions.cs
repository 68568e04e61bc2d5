using System.Net;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;

namespace Aspire.Hosting;

/// <summary>Adds Dike clusters to an AppHost.</summary>
public static class DikeClusterBuilderExtensions
{
    /// <summary>Runs a project as a cluster on this machine. The data is kept between runs.</summary>
    /// <typeparam name="TProject">A project that calls <c>AddDike</c>.</typeparam>
    /// <param name="builder">The AppHost's builder.</param>
    /// <param name="name">Names the resource, its nodes and its connection string. <c>AddDikeClient()</c> reads the one named <c>dike</c>.</param>
    /// <param name="nodes">The number of nodes, 1 to 32.</param>
    /// <param name="port">The Dike port of the first node. The others count up from it.</param>
    /// <param name="dataDirectory">Holds a directory for each node. Relative to the AppHost project, and <c>dike-data</c> by default.</param>
    /// <param name="healthPath">Where the project serves its readiness check. With null, a node is healthy as soon as it runs.</param>
    /// <exception cref="DistributedApplicationException">The AppHost is publishing, or another of its clusters uses the ports.</exception>
    public static IResourceBuilder<DikeClusterResource> AddDikeCluster<TProject>(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name,
        int nodes = 3,
        int port = 7400,
        string? dataDirectory = null,
        string? healthPath = "/ready")
        where TProject : IProjectMetadata, new() =>
        AddCluster(builder, name, nodes, port, dataDirectory, healthPath, node => builder.AddProject<TProject>(node).Resource);

    /// <summary>Builds the project at a path, and runs it as a cluster on this machine. The data is kept between runs.</summary>
    /// <param name="builder">The AppHost's builder.</param>
    /// <param name="name">Names the resource, its nodes and its connection string. <c>AddDikeClient()</c> reads the one named <c>dike</c>.</param>
    /// <param name="projectPath">The file or directory of a project that calls <c>AddDike</c>. Relative to the AppHost project.</param>
    /// <param name="nodes">The number of nodes, 1 to 32.</param>
    /// <param name="port">The Dike port of the first node. The others count up from it.</param>
    /// <param name="dataDirectory">Holds a directory for each node. Relative to the AppHost project, and <c>dike-data</c> by default.</param>
    /// <param name="healthPath">Where the project serves its readiness check. With null, a node is healthy as soon as it runs.</param>
    /// <exception cref="DistributedApplicationException">The path has no project, the AppHost is publishing, or the ports are in use.</exception>
    public static IResourceBuilder<DikeClusterResource> AddDikeCluster(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name,
        string projectPath,
        int nodes = 3,
        int port = 7400,
        string? dataDirectory = null,
        string? healthPath = "/ready")
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(projectPath);
        var project = new NodeProject(builder, projectPath);
        IResourceBuilder<DikeClusterResource> cluster = AddCluster(builder, name, nodes, port, dataDirectory, healthPath, project.AddNode);
        builder.Eventing.Subscribe<BeforeStartEvent>((_, token) => project.BuildAsync(token));
        return cluster;
    }

    private static IResourceBuilder<DikeClusterResource> AddCluster(
        IDistributedApplicationBuilder builder,
        string name,
        int nodes,
        int port,
        string? dataDirectory,
        string? healthPath,
        Func<string, ProjectResource> addNode)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(nodes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nodes, LocalLayout.MaxNodes);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(port);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(port, IPEndPoint.MaxPort - nodes + 1);
        if (builder.ExecutionContext.IsPublishMode)
        {
            throw new DistributedApplicationException(
                $"The Dike cluster '{name}' cannot be published, because its nodes would have no durable disks. Deploy them separately, and "
                + $"call AddConnectionString(\"{name}\") instead when ExecutionContext.IsPublishMode is true. See docs/guides/aspire.md#publish.");
        }

        var layout = new LocalLayout(name, nodes, port, Path.GetFullPath(dataDirectory ?? "dike-data", builder.AppHostDirectory));
        layout.RequireOwnPorts(builder.Resources.OfType<DikeClusterResource>().Select(other => other.Layout));
        ProjectResource[] projects = [.. Enumerable.Range(0, nodes).Select(layout.NameOf).Select(addNode)];
        var cluster = new DikeClusterResource(layout, projects);
        builder.Eventing.Subscribe<BeforeStartEvent>((_, token) =>
        {
            RequireSingleProcesses(cluster);
            layout.RequireAllStoredNodes();
            layout.CreateDataDirectory();
            return layout.RequireFreePortsAsync(token);
        });

        string check = $"{name}_majority";
        builder.Services.AddHealthChecks().AddTypeActivatedCheck<ClusterMonitor>(check, cluster);
        return builder.AddResource(cluster)
            .WithInitialState(new() { ResourceType = "Dike", State = KnownResourceStates.Waiting, Properties = [] })
            .WithHealthCheck(check)
            .OnInitializeResource((_, start, token) => new ClusterMonitor(cluster, start.Notifications).PublishStateAsync(token))
            .WithNodes((node, _) => ConfigureHttp(node, healthPath))
            .WithNodes((node, number) => ConfigureDike(node.WithParentRelationship(cluster), layout, number));
    }

    /// <summary>Configures each node like any project, for example with <c>WithEnvironment</c>, <c>WithReference</c> or <c>WaitFor</c>.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="configure">Gets each node and its number, from 0.</param>
    public static IResourceBuilder<DikeClusterResource> WithNodes(
        this IResourceBuilder<DikeClusterResource> cluster, Action<IResourceBuilder<ProjectResource>, int> configure)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(configure);
        foreach ((int number, ProjectResource node) in cluster.Resource.Nodes.Index())
        {
            configure(cluster.ApplicationBuilder.CreateResourceBuilder(node), number);
        }

        return cluster;
    }

    /// <summary>Gives the nodes a <c>Dike:Cluster:Secret</c>, and adds it to the connection string. A local cluster also runs without one.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="secret">A parameter with 32 or more random characters, as from <c>AddParameter("dike-secret", secret: true)</c>.</param>
    public static IResourceBuilder<DikeClusterResource> WithSecret(
        this IResourceBuilder<DikeClusterResource> cluster, IResourceBuilder<ParameterResource> secret)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(secret);
        cluster.Resource.Secret = secret.Resource;
        return cluster.WithNodes((node, _) => node.WithEnvironment("Dike__Cluster__Secret", secret));
    }

    /// <summary>The port has no proxy, because a node finds itself among the seeds by its address.</summary>
    private static void ConfigureDike(IResourceBuilder<ProjectResource> node, LocalLayout layout, int number) => node
        .WithEndpoint(port: layout.Port + number, scheme: "tcp", name: "dike", isProxied: false)
        .WithEnvironment("Dike__Node__Name", layout.NameOf(number))
        .WithEnvironment("Dike__Node__Listen", layout.AddressOf(number))
        .WithEnvironment("Dike__Node__Advertise", layout.AddressOf(number))
        .WithEnvironment("Dike__Node__DataDirectory", layout.DirectoryOf(number))
        .WithEnvironment("Dike__Cluster__Seeds", layout.SeedsOf(number));

    private static void ConfigureHttp(IResourceBuilder<ProjectResource> node, string? healthPath)
    {
        // The launch profile or the Kestrel section gave every node the same ports.
        EndpointAnnotation[] endpoints = [.. node.Resource.Annotations.OfType<EndpointAnnotation>()];
        foreach (EndpointAnnotation endpoint in endpoints)
        {
            endpoint.Port = null;
        }

        // Without a launch profile, every node of a web project would take Kestrel's default port.
        if (endpoints.Length == 0)
        {
            node.WithHttpEndpoint();
        }

        // Unlike ASPNETCORE_URLS, URLS overrides appsettings.json.
        node.WithEnvironment(context =>
        {
            if (context.EnvironmentVariables.TryGetValue("ASPNETCORE_URLS", out object? urls))
            {
                context.EnvironmentVariables["URLS"] = urls;
            }
        });
        if (healthPath is not null)
        {
            node.WithHttpHealthCheck(healthPath, endpointName: endpoints.FirstOrDefault()?.Name);
        }
    }

    private static void RequireSingleProcesses(DikeClusterResource cluster)
    {
        if (cluster.Nodes.FirstOrDefault(node => node.GetReplicaCount() > 1) is { } copied)
        {
            throw new DistributedApplicationException(
                $"Replicas of the Dike node '{copied.Name}' would share its data. Remove WithReplicas, and pass more nodes to AddDikeCluster.");
        }
    }
}
