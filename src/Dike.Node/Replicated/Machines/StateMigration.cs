using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Dike.Compatibility;
using Dike.Inspection;
using Dike.Migration;

namespace Dike.Node.Replicated;

/// <summary>Converts the states that another build has stored to the layout of this one. Thread-safe and deterministic.</summary>
internal sealed class StateMigration
{
    private static readonly ConditionalWeakTable<MachineType, ConcurrentDictionary<string, StateMigration?>> Plans = [];
    private static readonly ConditionalWeakTable<MachineType, ConcurrentDictionary<string, string?>> Lapses = [];

    private readonly MachineType _type;
    private readonly ValueConverter _converter;
    private readonly ContractSheet _stored;

    private StateMigration(MachineType type, ValueConverter converter, ContractSheet stored)
    {
        _type = type;
        _converter = converter;
        _stored = stored;
    }

    /// <summary>What is stored with a state, so that another build can convert it.</summary>
    public static string SchemaOf(MachineType type) => type.Schema.Text;

    /// <summary>Null if this build reads the stored bytes as they are.</summary>
    public static StateMigration? From(string storedSchema, MachineType type) =>
        Plans.GetOrCreateValue(type).GetOrAdd(storedSchema, Plan, type);

    /// <summary>Refuses a build that would misread what is older than the stored data, whatever that holds.</summary>
    /// <exception cref="MigrationException">This build would.</exception>
    public static void RequireHistory(string storedSchema, MachineType type)
    {
        string? lapse = Lapses.GetOrCreateValue(type).GetOrAdd(
            storedSchema, text => new BuildComparison(MachineSchema.Parse(text, type.Contract.Name), type.Schema).Lapses.FirstOrDefault());
        if (lapse is not null)
        {
            throw new MigrationException(lapse);
        }
    }

    /// <summary>Makes <see cref="MachineType.Schema"/>.</summary>
    public static MachineSchema Describe(MachineType type)
    {
        List<SchemaNote> settings =
            [.. DroppedBy(type).Distinct().Order(StringComparer.Ordinal).Select(name => new SchemaNote(SchemaNote.Removed, "", name))];
        return type.Contract.SchemaWith(type.MigrationSteps, settings, type.Contract.Sheet is null ? [] : ExportNew(type));
    }

    /// <summary>Whether the stored build has the member with the values of a workflow's step or signal.</summary>
    public bool HadValuesOf(string step) => _stored.Find(LineKind.State, GeneratedMembers.FieldOf(step)) is not null;

    /// <summary>Returns bytes that <see cref="MachineType.Import"/> takes. A caller that imports them anyway needs no trial.</summary>
    /// <exception cref="MigrationException">That would take a guess, or lose data.</exception>
    public byte[] Convert(string key, ReadOnlySpan<byte> state, bool triesImport = true)
    {
        try
        {
            // A constructor or a comparer may refuse what the layout allows.
            byte[] converted = _converter.Convert(state);
            return !triesImport || _type.TryImport(converted, out _, out Exception? failure)
                ? converted
                : throw new MigrationException($"Loading the converted state threw {failure.GetType()}: {failure.Message}");
        }
        catch (MigrationException refusal)
        {
            string which = key.Length == 0 ? "" : $" '{key}'";
            throw new MigrationException($"The state of {_type.Contract.Name}{which} cannot be migrated. {refusal.Message}");
        }
    }

    private static StateMigration? Plan(string storedSchema, MachineType type)
    {
        var stored = MachineSchema.Parse(storedSchema, type.Contract.Name);
        return stored.Sheet.Head is not null && type.Contract.Sheet is not null
            && (RefuseLeftover(stored.Sheet, type) ?? ValueConverter.ForState(stored, type.Schema)) is { } converter
            ? new StateMigration(type, converter, stored.Sheet)
            : null;
    }

    private static string[] DroppedBy(MachineType type) =>
        type.FindDropMembers?.Invoke()?.Split([',', ' ', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];

    /// <summary>The consent to one rollback must not cover the next one.</summary>
    private static ValueConverter? RefuseLeftover(ContractSheet stored, MachineType type) =>
        Array.Find(DroppedBy(type), name => Has(type.Contract.Sheet!, name) && !Has(stored, name)) is { } added
            ? ValueConverter.Refusing(
                $"This build adds {added}, but Dike:StateMachines:{type.Contract.Name}:DropMembers names it, "
                + "so a rollback would delete its data without asking. Remove that setting.")
            : null;

    private static bool Has(ContractSheet sheet, string member) =>
        sheet.Lines.Any(line => line is { IsMember: true, IsRetired: false } && SchemaNote.Names(member, line.Owner, line.Member.Name))
        || sheet.Methods.Any(line => member == (SchemaNote.IsEvent(line.Name) ? line.Name : SchemaNote.MethodPrefix + line.Name));

    /// <summary>Empty if the user's code throws. The initial values are unknown then.</summary>
    private static ReadOnlySpan<byte> ExportNew(MachineType type)
    {
        var output = new ArrayBufferWriter<byte>();
        try
        {
            type.Export(type.Create(), ref output);
            return output.WrittenSpan;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return [];
        }
    }
}
