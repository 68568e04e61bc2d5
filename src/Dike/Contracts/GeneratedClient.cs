using System.Diagnostics.CodeAnalysis;

[module: UnconditionalSuppressMessage(
    "Trimming",
    "IL2091",
    Scope = "member",
    Target = "M:Dike.IDikeClient.Get``1(Dike.ClientContract{``0},System.String,Dike.DikeCallOptions)",
    Justification = "The code that makes a contract names the interface, and so keeps its methods.")]

namespace Dike;

/// <summary>A machine's generated interface, for code that calls it by reflection. Trimming keeps its methods.</summary>
internal sealed class GeneratedClient(
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicMethods)] Type type, Func<ICallChannel, object> create)
{
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicMethods)]
    public Type Interface { get; } = type;

    public Func<ICallChannel, object> Create { get; } = create;
}
