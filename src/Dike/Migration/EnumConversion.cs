using System.Numerics;
using static System.FormattableString;

namespace Dike.Migration;

/// <summary>Converts an enum by the names of its values.</summary>
internal sealed class EnumConversion
{
    private readonly Layout _from;
    private readonly Site _site;
    private readonly bool _isFlags;

    /// <summary>The new number of each named value; null if it has none.</summary>
    private readonly Dictionary<BigInteger, BigInteger?> _numbers = [];

    /// <summary>The numbers that named values move to. A value without a name cannot keep one of them.</summary>
    private readonly HashSet<BigInteger> _taken;

    private EnumConversion(Layout from, Layout to, Site site, ConversionPlanner planner)
    {
        (_from, _site, _isFlags) = (from, site, from.IsFlags || to.IsFlags);
        foreach (IGrouping<decimal, LayoutMember> aliases in from.Members.GroupBy(member => member.Id))
        {
            decimal[] found =
                [.. aliases.SelectMany(alias => MemberPairs.Successors(alias, from.Members, to.Members)).Select(one => one.Id).Distinct()];
            LayoutMember[] holders = [.. to.Members.Where(member => member.Id == aliases.Key)];
            bool keepsNumber = holders.Length == 0
                ? planner.IsLenient || planner.TrustsIds
                : planner.TrustsIds && !holders.Any(holder => from.Members.Any(member => member.Name == holder.Name));
            _numbers[(BigInteger)aliases.Key] = found is [decimal only] ? (BigInteger)only
                : found.Length == 0 && keepsNumber ? (BigInteger)aliases.Key
                : null;
        }

        // A name for several flags, such as All, changes its number when a flag is added. The stored flags are what counts.
        BigInteger bits = _numbers.Keys.Where(IsFlag).Aggregate(BigInteger.Zero, (all, bit) => all | bit);
        foreach (BigInteger combined in _numbers.Keys.Where(number => _isFlags && !IsFlag(number) && (number & ~bits).IsZero).ToArray())
        {
            _numbers.Remove(combined);
        }

        _taken = [.. _numbers.Where(pair => pair.Key != pair.Value).Select(pair => pair.Value).OfType<BigInteger>()];
    }

    public static Conversion? Plan(Layout from, Layout to, Site site, ConversionPlanner planner)
    {
        if (Numbers.ReaderOf(from.Kind) is not { } read || Numbers.WriterOf(to.Kind) is not { } write)
        {
            return null;
        }

        var names = new EnumConversion(from, to, site, planner);
        return from.Kind == to.Kind && names._numbers.All(pair => pair.Key == pair.Value) ? new() : Conversion.Of((value, output) =>
        {
            if (!read(value, out BigInteger number) || !write(names.Map(number), output))
            {
                throw new MigrationException(site.Refusal($"holds a value that does not fit {to.Label}"));
            }
        });
    }

    private static bool IsFlag(BigInteger number) => number.IsPowerOfTwo;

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

        return _taken.Contains(number) || (_isFlags && number.Sign < 0 && _taken.Count > 0)
            ? throw new MigrationException(_site.Refusal(Invariant($"holds the unnamed {_from.Label} value {number}, which has another meaning now")))
            : number;
    }

    private MigrationException Lost(string name) => new(_site.Refusal(
        $"holds {_from.Label}.{name}, for which this build has no single value. Keep it, or add [RenamedFrom(\"{name}\")] to its replacement"));
}
