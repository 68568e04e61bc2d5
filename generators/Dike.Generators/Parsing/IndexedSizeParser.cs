using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Parsing;

/// <summary>Finds how generated code reads the sizes of the members in the indexes of collections. A node exports the state for any other.</summary>
internal static class IndexedSizeParser
{
    /// <param name="machine">The machine.</param>
    /// <param name="state">Its members, in the order of <see cref="MachineModel.State"/>.</param>
    public static EquatableArray<IndexedSizeModel> Parse(MachineShape machine, IReadOnlyList<StateMember> state)
    {
        IEnumerable<IndexedSizeModel?> sizes =
            from index in IndexShape.Find(machine)
            where index.Problem is null && machine.Snapshots.IsEmpty && index.Members.Any(IsItems)
            from member in index.Members
            select SizeOf(member, machine.Types, state);
        return new(sizes.OfType<IndexedSizeModel>().Distinct());
    }

    private static bool IsItems(IndexedMember member) => member.Path.Contains(IndexedMember.Items);

    private static IndexedSizeModel? SizeOf(IndexedMember member, TypeClassifier types, IReadOnlyList<StateMember> state)
    {
        if (!IsItems(member) && member.Type.SpecialType != SpecialType.System_String)
        {
            return new IndexedSizeModel(member.Path, Root: 0, Suffix: null);
        }

        string[] names = member.Path.Replace(IndexedMember.Items, "").Split('.');
        int root = state.TakeWhile(stored => stored.Name != names[0]).Count();
        if (root == state.Count)
        {
            return null;
        }

        TypeShape shape = types.Classify(state[root].Field.Type);
        string suffix = "";
        for (int next = 1; ; next++)
        {
            suffix += shape.Form == TypeForm.Nullable || shape.Type.IsReferenceType ? "?." : ".";
            shape = shape.Form == TypeForm.Nullable ? types.Classify(shape.Arguments[0]) : shape;
            if (shape.Object is null || next == names.Length)
            {
                return CounterOf(shape) is { } counter ? new IndexedSizeModel(member.Path, root, suffix + counter) : null;
            }

            string name = names[next];
            if (shape.Object.Members.FirstOrDefault(one => one.Name == name) is not { IsReadable: true, RunsCode: false } found)
            {
                return null;
            }

            suffix += "@" + name;
            shape = types.Classify(found.Type);
        }
    }

    private static string? CounterOf(TypeShape shape) => shape.Form switch
    {
        TypeForm.Scalar when shape.Type.SpecialType == SpecialType.System_String => "Length",
        TypeForm.RawArray or TypeForm.Array => "Length",
        TypeForm.Memory => shape.Type.Name == "ArraySegment" ? "Count" : "Length",

        // The length of a default one throws.
        TypeForm.ImmutableArray => "AsSpan().Length",
        > TypeForm.Memory and < TypeForm.KeyValuePair when HasCount(shape.Type) => "Count",
        _ => null,
    };

    private static bool HasCount(ITypeSymbol type)
    {
        IEnumerable<ITypeSymbol> levels = type.TypeKind == TypeKind.Interface ? type.AllInterfaces.Append<ITypeSymbol>(type) : [type];
        return levels.SelectMany(level => level.GetMembers("Count")).Count(count => count.DeclaredAccessibility == Accessibility.Public) == 1;
    }
}
