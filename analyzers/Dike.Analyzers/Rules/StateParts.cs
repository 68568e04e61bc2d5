using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>The types that the state of one machine is made of. Lives as long as its compilation, and is never changed.</summary>
internal sealed class StateParts
{
    private readonly HashSet<ITypeSymbol> _levels;
    private readonly HashSet<ITypeSymbol> _members;
    private readonly HashSet<ISymbol> _assignable;
    private readonly HashSet<ITypeSymbol> _nested = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> _keepingComparer = new(SymbolEqualityComparer.Default);

    public StateParts(MachineShape machine)
    {
        Name = machine.Type.Name;
        _levels = new(MachineLevels.Of(machine.Type).Select(level => level.OriginalDefinition), SymbolEqualityComparer.Default);
        _members = new(machine.State.Where(member => member.Problem is null).Select(member => member.Field.Type), SymbolEqualityComparer.Default);
        _assignable = new(machine.State.Where(member => !member.IsReadOnly).Select(member => member.Field.Declared.OriginalDefinition), SymbolEqualityComparer.Default);
        var open = new Stack<ITypeSymbol>(_members);
        while (open.Count > 0)
        {
            TypeShape shape = machine.Types.Classify(open.Pop());
            foreach (ITypeSymbol part in shape.Arguments.Concat(machine.Types.SubclassesOf(shape)).Where(_nested.Add))
            {
                open.Push(part);
            }

            if (shape.Object is { } own)
            {
                _keepingComparer.UnionWith(own.FieldMembers.Where(index => MemberComparers.Of(own, index, machine.Types) != ComparerSource.Default).Select(index => own.Members[index].Symbol));
            }
        }
    }

    public string Name { get; }

    /// <summary>Whether values of the type stand inside others.</summary>
    public bool IsNested(ITypeSymbol type) => _nested.Contains(type);

    /// <summary>Whether it is a member of the machine that commands can assign. Its comparer has to equal that of a new machine.</summary>
    public bool IsAssignable(ISymbol member) => _assignable.Contains(member.OriginalDefinition);

    /// <summary>Whether it is the machine, or a type of its state.</summary>
    public bool Has(ITypeSymbol type) => _levels.Contains(type) || IsOfState(type);

    /// <summary>Whether what is given to this member stands inside a value of the state, and gets the default comparer from a restore.</summary>
    public bool Keeps(ISymbol member) =>
        !member.IsStatic && IsOfState(member.ContainingType) && !_keepingComparer.Contains(member) && !DeclaredAttributes.IsTransient(member);

    private bool IsOfState(ITypeSymbol type) => _members.Contains(type) || _nested.Contains(type);
}
