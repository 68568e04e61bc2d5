using Dike.Analyzers.Engine;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using static Dike.Analyzers.State.TransientBuffers;
using Uses = System.Linq.ILookup<Microsoft.CodeAnalysis.ISymbol?, Microsoft.CodeAnalysis.IOperation>;

namespace Dike.Analyzers.State;

/// <summary>
/// Finds what a copy or restore repeats or loses in a transient member. It runs one constructor of each object, then some setters,
/// and assigns the other members last.
/// </summary>
internal sealed class ConstructedTransients(MachineShape machine, MemberUses uses, DeterminismEngine engine)
{
    private readonly TransientBuffers _buffers = new(uses);
    private readonly Uses?[] _commands = [.. uses.InEachCommand()];
    private readonly Uses? _queries = uses.InQueries();

    private readonly Reader[] _readers =
    [
        .. from shape in machine.Types.Reach(machine.State.Select(member => member.Field.Type)
                .SelectMany(type => StateCollectionRules.Is(type) ? type.Parts() : [type])
                .Where(type => machine.Types.FindProblem(type, inState: true) is null))
           where shape.Object is { IsNeverConstructed: false } && engine.Reads(shape.Type)
           let made = shape.Object!
           let setters = made.InitializerMembers.Select(index => made.Members[index]).Where(member => member.RunsCode)
               .Select(member => (member.Symbol as IPropertySymbol)?.SetMethod).OfType<IMethodSymbol>()
           select new Reader(made, uses.In(made.Constructor), [.. setters.Select(uses.In)]),
    ];

    /// <summary>For a member that <c>OnRestored</c> does not use.</summary>
    public string? FaultOf(ISymbol member)
    {
        IOperation[] inCommands = [.. _commands.SelectMany(command => command?[member] ?? [])];
        IOperation[] inHandlers = [.. inCommands, .. _queries?[member] ?? []];
        if (IsRepeated(member, inCommands))
        {
            return "commands consume what a constructor, initializer or setter puts into it, and every copy or restore runs that again; "
                + "do it in a factory method or command, or remove [Transient]";
        }

        if (IsCarriedOver(member))
        {
            return "a command consumes what earlier commands put into it, which a copy or restore loses; remove [Transient]";
        }

        return uses.IsOwn(member) || !inHandlers.Any(IsRead) ? null : FindLoss(member, inHandlers);
    }

    private static bool IsGiven(IOperation use) => IsAddedTo(use) || use.Assignment() switch
    {
        IEventAssignmentOperation subscription => subscription.Adds,
        IAssignmentOperation set =>
            set.Value.Unconverted() is not ({ ConstantValue: { HasValue: true, Value: null or 0 or 0L or false } } or IDefaultValueOperation),
        _ => false,
    };

    /// <summary>In an object initializer, constructor or factory method, or where a parent adopts a child.</summary>
    private static bool IsInConstruction(IOperation use) =>
        use.Receiver() is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver }
        || (use.Function() is null && use.Root().Syntax is ConstructorDeclarationSyntax)
        || ValueOf(use)?.Unconverted().IsThis() == true
        || (use.Receiver() is ILocalReferenceOperation { Local.ContainingSymbol: IMethodSymbol { IsStatic: true } factory } made
            && factory.ReturnType.IsSame(made.Type));

    private static bool IsLastingSubscription(IOperation use) =>
        IsGiven(use) && !use.Root().Descendants().Any(step => step is IEventAssignmentOperation { Adds: false });

    /// <summary><c>if (isNew) created++</c>. A flag that guards a cache changes nothing that is stored.</summary>
    private static bool GuardsChange(IOperation flag) => flag.Parent is IConditionalOperation test && test.WhenTrue.Descendants().Any(
        step => step is IMemberReferenceOperation { Member: var member } && step.Receiver().IsThis() && member.IsStored() && !member.IsTransient()
            && (step.Assignment() is not null || IsAddedTo(step)));

    private static IOperation? ValueOf(IOperation use) => (use.Assignment() as ISimpleAssignmentOperation)?.Value;

    /// <summary>The members of its own object that a statement reads now. A lambda reads them later, and a capacity is only a hint.</summary>
    private static IEnumerable<ISymbol?> InputsOf(IOperation use) => use.Ancestors()
        .Select(outer => (outer as IForEachLoopOperation)?.Collection ?? outer as IExpressionStatementOperation)
        .SelectMany(code => code?.DescendantsAndSelf() ?? [])
        .Where(input => input.Receiver().IsThis() && input.Function() is null)
        .Where(input => input.Parent is not IArgumentOperation { Parameter.Name: "capacity" })
        .Select(input => input.Symbol()?.OriginalDefinition);

    private bool IsRepeated(ISymbol member, IOperation[] inCommands)
    {
        Reader[] owners = [.. _readers.Where(reader => reader.Makes(member))];
        IEnumerable<IOperation> reached = uses.IsOwn(member) ? uses.InConstructor()?[member] ?? [] : owners.SelectMany(owner => owner.UsesOf(member));
        IOperation[] run = [.. reached.Where(use => use.Function() is not IAnonymousFunctionOperation)];
        IOperation?[] values = [.. run.Select(ValueOf), .. engine.BodyOf(member).OfType<ISymbolInitializerOperation>().Select(first => first.Value)];
        if (values.Any(value => value?.ConstantValue.Value is true))
        {
            return inCommands.Any(GuardsChange) && inCommands.Any(use => ValueOf(use)?.ConstantValue.Value is false)
                && !inCommands.Except(run).Any(IsGiven);
        }

        bool isFilled = run.Any(IsAddedTo) || values.Any(value => value?.Unconverted() is IObjectCreationOperation { Initializer: not null }
            || (value?.Unconverted() as ICollectionExpressionOperation)?.Elements.Any(item => item is not ISpreadOperation) == true);
        return isFilled && !run.Any(IsTakenFrom) && _buffers.Consume(inCommands.Except(run));
    }

    private bool IsCarriedOver(ISymbol member)
    {
        IOperation[][] each = [.. _commands.Select(command => command?[member].ToArray() ?? [])];
        return each.Any(all => all.Any(IsAddedTo) && !all.Any(IsRead))
            && each.Any(all => !all.Any(use => IsAddedTo(use) || use.Type?.Name == "Queue") && _buffers.Consume(all));
    }

    private string? FindLoss(ISymbol member, IOperation[] inHandlers)
    {
        string advice = member is IEventSymbol ? "call the subscriber directly" : "compute it in a getter, or pass it to the methods that need it";
        if (_readers.Select(reader => FindLateInput(reader, member)).FirstOrDefault(name => name is not null) is { } late)
        {
            return $"a constructor ties it to '{late}', and a copy or restore runs that constructor before it assigns '{late}'; {advice}";
        }

        IOperation[] writes = [.. inHandlers.Where(use => !IsRead(use) || IsTakenFrom(use))];
        bool isLost = member is IEventSymbol
            ? writes.Any(use => uses.OwnMemberAround(use) is null && IsLastingSubscription(use))
            : writes.Any(IsGiven) && writes.All(IsInConstruction)
                && inHandlers.Any(use => !IsInConstruction(use) && use.User() is not ICoalesceOperation);
        return isLost && _readers.Any(reader => reader.Makes(member)) && !_readers.Any(reader => reader.UsesOf(member).Any(IsGiven))
            ? $"only the code that creates or links its object sets it, and a copy or restore does not run that; {advice}"
            : null;
    }

    private string? FindLateInput(Reader reader, ISymbol member)
    {
        ISymbol?[] inputs = [.. (reader.Constructor?[member] ?? []).Where(IsGiven).SelectMany(InputsOf)];
        return reader.Setters.Any(setter => setter?.Contains(member) != false) ? null : reader.Shape.Members
            .Where((stored, index) => !reader.Shape.ConstructorMembers.Contains(index) && inputs.Any(stored.Symbol.OriginalDefinition.IsSame))
            .FirstOrDefault(stored => SkippedConstructors.CanChange(stored, machine.Types))?.Name;
    }

    /// <summary>The user's code that runs when one type is deserialized.</summary>
    private sealed record Reader(ObjectShape Shape, Uses? Constructor, Uses?[] Setters)
    {
        public bool Makes(ISymbol member) =>
            Shape.Constructor.ContainingType.Levels().Any(level => level.OriginalDefinition.IsSame(member.ContainingType));

        public IEnumerable<IOperation> UsesOf(ISymbol member) => Setters.Append(Constructor).SelectMany(code => code?[member] ?? []);
    }
}
