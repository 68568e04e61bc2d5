namespace Aspire.Hosting.ApplicationModel;

/// <summary>A local Dike cluster. It is healthy while a majority of its nodes are.</summary>
public sealed class DikeClusterResource : Resource, IResourceWithConnectionString
{
    internal DikeClusterResource(LocalLayout layout, IReadOnlyList<ProjectResource> nodes)
        : base(layout.Name)
    {
        Layout = layout;
        Nodes = nodes;
    }

    /// <summary>The nodes, named <c>NAME-0</c>, <c>NAME-1</c> and so on.</summary>
    public IReadOnlyList<ProjectResource> Nodes { get; }

    /// <summary>The addresses of all nodes, and their secret if they have one, as <c>AddDikeClient</c> reads them.</summary>
    public ReferenceExpression ConnectionStringExpression => Secret is null
        ? ReferenceExpression.Create($"{Layout.Addresses}")
        : ReferenceExpression.Create($"Endpoints={Layout.Addresses};Secret={Secret}");

    internal ParameterResource? Secret { get; set; }

    internal LocalLayout Layout { get; }
}
