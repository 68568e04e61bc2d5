using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>A machine's generated interface, for code that calls it by reflection. Trimming keeps its methods.</summary>
internal sealed class GeneratedClient(
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicMethods)] Type type, Func<ICallChannel, object> create)
{
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicMethods)]
    public Type Interface { get; } = type;

    public Func<ICallChannel, object> Create { get; } = create;
}
