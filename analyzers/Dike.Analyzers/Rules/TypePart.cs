using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>A type that a machine writes, where it is met first.</summary>
/// <param name="Shape">How it is written.</param>
/// <param name="Path">The way down to it, for example <c>order.Lines</c>.</param>
/// <param name="Location">Of the member, handler or parameter where that begins.</param>
/// <param name="IsCompared">Whether replicas compare its bytes: those of the state, and of what commands answer.</param>
internal sealed record TypePart(TypeShape Shape, string Path, Location Location, bool IsCompared)
{
    /// <summary>Each type once; nothing of a member or handler that is at fault.</summary>
    public static List<TypePart> AllOf(MachineShape machine)
    {
        var parts = new List<TypePart>();
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        foreach (StateMember member in machine.State.Where(member => member.Problem is null))
        {
            Add(member.Field.Type, member.Name, member.Field.AssociatedSymbol ?? member.Field, isCompared: true);
        }

        foreach (SnapshotShape snapshot in machine.Snapshots.Where(snapshot => snapshot.Problem is null))
        {
            Add(snapshot.Type, "snapshot", machine.Type, isCompared: true);
        }

        HandlerShape[] handlers = [.. machine.Handlers.Where(handler => handler.Problem == HandlerProblem.None).OrderBy(handler => handler.IsQuery)];
        foreach (HandlerShape handler in handlers.Where(handler => handler.Result is not null))
        {
            Add(handler.Result!, "result", handler.Method, !handler.IsQuery);
        }

        foreach (IParameterSymbol parameter in handlers.SelectMany(handler => handler.WireParameters))
        {
            Add(parameter.Type, parameter.Name, parameter, isCompared: false);
        }

        return parts;

        void Add(ITypeSymbol type, string path, ISymbol root, bool isCompared)
        {
            if (!seen.Add(type) || machine.Types.Classify(type) is not { Form: not TypeForm.Scalar } shape)
            {
                return;
            }

            parts.Add(new TypePart(shape, path, MachineLocation.Of(machine, root), isCompared));
            for (int index = 0; index < shape.Arguments.Length; index++)
            {
                Add(shape.Arguments[index], shape.Object is null ? path : $"{path}.{shape.Object.Members[index].Name}", root, isCompared);
            }

            if (TypeClassifier.DeferredValueOf(type) is { } answer)
            {
                Add(answer, path, root, isCompared);
            }
        }
    }
}
