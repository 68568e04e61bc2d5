using System.ComponentModel.DataAnnotations;
using System.Reflection;

namespace Dike.AspNetCore.Validation;

/// <summary>The validation attributes of a parameter, a member or a class. Thread-safe.</summary>
internal sealed class MemberRules
{
    private static readonly Type[] BeyondInt = [typeof(decimal), typeof(double), typeof(float), typeof(long), typeof(ulong), typeof(uint)];

    private readonly DisplayAttribute? _display;

    /// <param name="name">Its name in C#.</param>
    /// <param name="type">Its declared type.</param>
    /// <param name="attributes">All its attributes, from all its declarations.</param>
    /// <exception cref="InvalidOperationException">The limits of a range are invalid.</exception>
    public MemberRules(string name, Type type, IReadOnlyCollection<Attribute> attributes)
    {
        Name = name;
        IsSkipped = attributes.Any(attribute => attribute.GetType().FullName == "Microsoft.Extensions.Validation.SkipValidationAttribute");
        _display = attributes.OfType<DisplayAttribute>().FirstOrDefault();

        // A pattern runs only for a value that the other rules take, so a limit of the length bounds its work.
        IEnumerable<ValidationAttribute> rules = attributes.OfType<ValidationAttribute>()
            .OrderBy(rule => rule is not RequiredAttribute).ThenBy(rule => rule is RegularExpressionAttribute);
        Attributes = IsSkipped ? [] : [.. rules.Select(rule => rule is RangeAttribute range ? Prepare(range, type) : rule)];
    }

    public string Name { get; }

    /// <summary>It is looked up for each request, because it can depend on the request's culture.</summary>
    public string DisplayName => _display?.GetName() is { Length: > 0 } shown ? shown : Name;

    /// <summary>Whether <c>[SkipValidation]</c> exempts the value and all that it holds.</summary>
    public bool IsSkipped { get; }

    /// <summary>In the order in which they run.</summary>
    public ValidationAttribute[] Attributes { get; }

    /// <summary>The attributes of a declaration and of those that it overrides, which come after it.</summary>
    public static List<Attribute> Inherit(IEnumerable<ParameterInfo> declarations)
    {
        List<Attribute> all = [];
        foreach (ParameterInfo declaration in declarations)
        {
            Attribute[] inherited = [.. Attribute.GetCustomAttributes(declaration, inherit: false).Where(attribute => !IsReplaced(attribute))];
            all.AddRange(inherited);
        }

        return all;

        bool IsReplaced(Attribute attribute) => all.Exists(other => other.GetType() == attribute.GetType())
            && attribute.GetType().GetCustomAttribute<AttributeUsageAttribute>()?.AllowMultiple != true;
    }

    /// <summary>With whole limits, the attribute would round 100.4 to 100 before it compares, and throw for a large <c>long</c>.</summary>
    private static RangeAttribute WithoutRounding(RangeAttribute range)
    {
        var exact = new RangeAttribute((double)(int)range.Minimum, (int)range.Maximum)
        {
            MinimumIsExclusive = range.MinimumIsExclusive,
            MaximumIsExclusive = range.MaximumIsExclusive,
        };
        if (range.ErrorMessageResourceType is not null)
        {
            exact.ErrorMessageResourceType = range.ErrorMessageResourceType;
            exact.ErrorMessageResourceName = range.ErrorMessageResourceName;
        }
        else if (range.ErrorMessage is not null)
        {
            exact.ErrorMessage = range.ErrorMessage;
        }

        return exact;
    }

    private RangeAttribute Prepare(RangeAttribute declared, Type type)
    {
        bool rounds = declared.GetType() == typeof(RangeAttribute) && declared is { Minimum: int, Maximum: int }
            && BeyondInt.Contains(Nullable.GetUnderlyingType(type) ?? type);
        RangeAttribute range = rounds ? WithoutRounding(declared) : declared;
        range.ParseLimitsInInvariantCulture = true;
        range.ConvertValueInInvariantCulture = true;
        try
        {
            // The first use parses the limits, and is not thread-safe.
            range.FormatErrorMessage(Name);
        }
        catch (Exception error) when (error is FormatException or ArgumentException or InvalidOperationException or NotSupportedException)
        {
            throw new InvalidOperationException($"The [Range] of {Name} is invalid. {error.Message}", error);
        }

        return range;
    }
}
