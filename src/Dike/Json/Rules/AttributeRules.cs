using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using Dike.Migration;

namespace Dike.Json;

/// <summary>Makes rules of the attributes in <c>System.ComponentModel.DataAnnotations</c>, which supply the tests and the messages.</summary>
internal sealed class AttributeRules(RuleText rule, Layout type, string name)
{
    private bool IsText => type.Kind is "String" or "Uri";

    /// <summary>Whether the attribute refuses nothing that the type takes.</summary>
    private bool IsRedundant => !rule.IsCustom && (rule.Name == "DataType" || (rule.Name == "EnumDataType" && type.Form == LayoutForm.Enum));

    /// <summary>The rules of a parameter or member. The names of the attributes that make none go to <paramref name="report"/>.</summary>
    public static ValueRule[] AllOf(WebJson json, LayoutMember member, Action<string>? report = null)
    {
        List<ValueRule> rules = [];
        foreach (RuleText text in json.RulesAt(member.Place).Select(note => new RuleText(note)))
        {
            var attribute = new AttributeRules(text, ArgumentRules.Unwrap(member.Layout), text["DisplayName"] ?? member.Name);
            if (attribute.Make() is { } rule)
            {
                // As in ASP.NET Core, a missing value is reported before anything else about it.
                rules.Insert(text.Name == "Required" ? 0 : rules.Count, rule);
            }
            else if (!attribute.IsRedundant)
            {
                report?.Invoke(text.Name);
            }
        }

        return [.. rules];
    }

    /// <summary>Null if Dike cannot apply the attribute to the type, or its arguments are invalid.</summary>
    private ValueRule? Make()
    {
        try
        {
            return rule.IsCustom ? null : MakeKnown();
        }
        catch (Exception error) when (error is FormatException or ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }

    private ValueRule? MakeKnown() => rule.Name switch
    {
        "Required" => Required(),
        "Range" when type.IsSimple => RangeRule.Of(rule, type, name),
        "MinLength" or "MaxLength" or "Length" when IsText || type.Form == LayoutForm.Collection => Length(),
        "StringLength" when IsText => Length(),
        "RegularExpression" when type is { IsSimple: true, Form: LayoutForm.Scalar } => Pattern(),
        "EmailAddress" when IsText => Of(new EmailAddressAttribute()),
        "Url" when IsText => Of(new UrlAttribute()),
        "Base64String" when IsText => Of(new Base64StringAttribute()),
        "Phone" when IsText => Of(new PhoneAttribute()),
        "CreditCard" when IsText => Of(new CreditCardAttribute()),
        "FileExtensions" when IsText => Of(new FileExtensionsAttribute { Extensions = rule["Extensions"] ?? "" }),
        "AllowedValues" or "DeniedValues" when type.IsSimple && type.Kind != "Decimal" => Values(),
        _ => null,
    };

    private ValueRule Of(ValidationAttribute attribute) => new(MessageOf(attribute), value => attribute.IsValid(value.Text));

    private string MessageOf(ValidationAttribute attribute)
    {
        if (rule["ErrorMessage"] is { } own)
        {
            attribute.ErrorMessage = own;
        }

        return attribute.FormatErrorMessage(name);
    }

    private ValueRule Required()
    {
        var attribute = new RequiredAttribute { AllowEmptyStrings = rule.IsSet("AllowEmptyStrings") };
        if (type.Kind != "String" || attribute.AllowEmptyStrings)
        {
            return new(MessageOf(attribute), _ => true) { AcceptsNull = false };
        }

        return Of(attribute) with { AcceptsNull = false };
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The attributes only give their messages, and count nothing.")]
    private ValueRule Length()
    {
        int[] limits = [.. rule.Arguments.Select(RuleText.Number)];
        int least = RuleText.Number(rule["MinimumLength"] ?? "0");
        (int Min, int Max, ValidationAttribute Attribute) made = (rule.Name, limits) switch
        {
            ("StringLength", [int max]) => (least, max, new StringLengthAttribute(max) { MinimumLength = least }),
            ("MinLength", [int min]) => (min, int.MaxValue, new MinLengthAttribute(min)),
            ("MaxLength", [int max and >= 0]) => (0, max, new MaxLengthAttribute(max)),
            ("Length", [int min, int max]) => (min, max, new LengthAttribute(min, max)),
            _ => (0, int.MaxValue, new MaxLengthAttribute()),
        };
        return new ValueRule(MessageOf(made.Attribute), value => value.Length >= made.Min && value.Length <= made.Max);
    }

    private ValueRule Pattern()
    {
        var attribute = new RegularExpressionAttribute(rule.Arguments[0] ?? "");
        if (rule["MatchTimeoutInMilliseconds"] is { } timeout)
        {
            attribute.MatchTimeoutInMilliseconds = RuleText.Number(timeout);
        }

        return Of(attribute) with { IsPattern = true };
    }

    private ValueRule Values()
    {
        string[] texts = [.. rule.Arguments.OfType<string>().Select(text => ArgumentRules.TextOf(type, ScalarWriter.Encode(type.Kind, text)))];
        bool hasNull = rule.Arguments.Contains(null);
        if (rule.Name == "AllowedValues")
        {
            return new(MessageOf(new AllowedValuesAttribute()), value => texts.Contains(value.Text)) { AcceptsNull = hasNull };
        }

        return new(MessageOf(new DeniedValuesAttribute()), value => !texts.Contains(value.Text)) { AcceptsNull = !hasNull };
    }
}
