using System.Numerics;
using static System.FormattableString;

namespace Dike.Migration;

/// <summary>Converts an enum by the names of its values.</summary>
internal sealed class EnumConversion
{
    private readonly Layout _from;
    private readonly Site _site;

    /// <summary>Whether both builds read a value as a set of bits.</summary>
    private readonly bool _isFlags;

    /// <summary>The new number of each named value; null if it has none.</summary>
    private readonly Dictionary<BigInteger, BigInteger?> _numbers = [];

    /// <summary>The numbers that have another meaning in the target. A value without a name cannot keep one of them.</summary>
    private readonly HashSet<BigInteger> _taken;

    /// <summary>Whether a value without a name may be a combination of values that have moved.</summary>
    private readonly bool _doubtsUnnamed;

    private EnumConversion(Layout from, Layout to, Site site, ConversionPlanner planner)
    {
        _from = from;
        _site = site;

        // Schemas without notes do not say which enums are flags.
        bool wasFlags = from.IsFlags || (to.IsFlags && (planner.From.IsRecorded is null || from.Members.All(IsZeroOrFlag)));
        _isFlags = wasFlags && (to.IsFlags || planner.To.IsRecorded is null);
        foreach (IGrouping<decimal, LayoutMember> aliases in from.Members.GroupBy(member => member.Id))
        {
            _numbers[(BigInteger)aliases.Key] = NumberOf(aliases, to, planner);
        }

        // A name for several flags, such as All, changes its number when a flag is added. The stored flags are what counts.
        BigInteger bits = _numbers.Keys.Where(IsFlag).Aggregate(BigInteger.Zero, (all, bit) => all | bit);
        foreach (BigInteger combined in _numbers.Keys.Where(number => _isFlags && !IsFlag(number) && (number & ~bits).IsZero).ToArray())
        {
            if (_numbers[combined] is not { IsPowerOfTwo: true })
            {
                _numbers.Remove(combined);
            }
            else if (!combined.IsZero)
            {
                // It has become a flag of its own, so the name and the bits disagree.
                _numbers[combined] = null;
            }
        }

        _taken = [.. _numbers.Where(pair => pair.Key != pair.Value).Select(pair => pair.Value).OfType<BigInteger>()];
        _doubtsUnnamed = !_isFlags && _taken.Count > 0 && (planner.IsStrict || from.IsFlags || to.IsFlags);
        _taken.UnionWith(wasFlags && !_isFlags ? to.Members.Select(member => (BigInteger)member.Id).Except(_numbers.Keys) : []);
    }

    public static Conversion? Plan(Layout from, Layout to, Site site, ConversionPlanner planner)
    {
        if (Numbers.ReaderOf(from.Kind) is not { } read || Numbers.WriterOf(to.Kind) is not { } write)
        {
            return null;
        }

        var names = new EnumConversion(from, to, site, planner);
        bool keepsBytes = from.Kind == to.Kind && names._taken.Count == 0 && names._numbers.All(pair => pair.Key == pair.Value);
        Conversion conversion = keepsBytes ? new() : Conversion.Of((value, output) =>
        {
            if (!read(value, out BigInteger number) || !write(names.Map(number), output))
            {
                throw new MigrationException(site.Refusal($"holds a value that does not fit {to.Label}"));
            }
        });
        LayoutMember? lost = from.Members.FirstOrDefault(one =>
            names._numbers.ContainsKey((BigInteger)one.Id) && MemberPairs.Successors(one, from.Members, to.Members) is []);
        conversion.Obstacle = lost is not null && names._numbers[(BigInteger)lost.Id] is null ? names.Lost(lost.Name).Message : null;
        LayoutMember? unmapped = Array.Find(from.Members, one => names._numbers.GetValueOrDefault((BigInteger)one.Id, 0) is null);
        conversion.Limit = conversion.Obstacle is null && unmapped is not null ? names.Lost(unmapped.Name).Message : null;
        if (names._taken.Count > 0 || from.Kind != to.Kind)
        {
            conversion.Doubt = $"{site.Name} holds a number that has no name in {from.Label}, and that does not fit or has another meaning now.";
        }

        bool mayBeRenamed = lost is not null && to.Members.Except(from.Members.SelectMany(Successors)).Any();
        conversion.Conflict = mayBeRenamed ? names.Lost(lost!.Name).Message : null;
        return conversion;

        LayoutMember[] Successors(LayoutMember stored) => MemberPairs.Successors(stored, from.Members, to.Members);
    }

    private static bool IsFlag(BigInteger number) => number.IsPowerOfTwo;

    private static bool IsZeroOrFlag(LayoutMember value) => value.Id == 0 || IsFlag((BigInteger)value.Id);

    private BigInteger? NumberOf(IGrouping<decimal, LayoutMember> aliases, Layout to, ConversionPlanner planner)
    {
        decimal[] found = [.. aliases.SelectMany(alias => MemberPairs.Successors(alias, _from.Members, to.Members)).Select(one => one.Id).Distinct()];
        LayoutMember[] holders = [.. to.Members.Where(member => member.Id == aliases.Key)];
        bool keepsNumber = holders.Length == 0
            ? planner.TrustsIds || (planner.IsLenient && (!to.IsFlags || IsZeroOrFlag(aliases.First())))
            : planner.TrustsIds && !holders.Any(holder => _from.Members.Any(member => member.Name == holder.Name));
        return found is [decimal only] ? (BigInteger)only : found.Length == 0 && keepsNumber ? (BigInteger)aliases.Key : null;
    }

    private BigInteger Map(BigInteger number)
    {
        if (_numbers.TryGetValue(number, out BigInteger? known))
        {
            return known ?? throw Lost(_from.Members.First(member => (BigInteger)member.Id == number).Name);
        }

        if (_isFlags && number.Sign > 0 && !IsFlag(number))
        {
            return Map(number & -number) | Map(number & (number - 1));
        }

        return _taken.Contains(number) || (_doubtsUnnamed && !number.IsZero) || (_isFlags && number.Sign < 0 && _taken.Count > 0)
            ? throw new MigrationException(_site.Refusal(Invariant($"holds the unnamed {_from.Label} value {number}, which has another meaning now")))
            : number;
    }

    private MigrationException Lost(string name) => new(_site.Refusal(
        $"holds {_from.Label}.{name}, for which this build has no single value. Keep it, or add [RenamedFrom(\"{name}\")] to its replacement"));
}
