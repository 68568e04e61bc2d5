using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Dike.AspNetCore.Json;
using Dike.Json;

namespace Dike.AspNetCore.Validation;

/// <summary>
/// Runs the attributes and each <see cref="IValidatableObject"/> of one request's arguments, in the order of ASP.NET Core. That framework's own
/// walk knows only the types of minimal APIs, skips dictionaries, and has no limit of errors.
/// </summary>
internal sealed class RuleWalk(RuleBook book, IServiceProvider services)
{
    private const int MaxFaults = 20;

    private readonly ValuePath _path = new("");
    private int _depth;
    private bool _hasTimedOut;

    /// <summary>The first broken rule of each place.</summary>
    public List<(string Place, string Message)> Faults { get; } = [];

    /// <summary>Where the walk stands, also after the user's code has thrown.</summary>
    public string Place => _path.ToString();

    private bool IsOver => Faults.Count >= MaxFaults || _hasTimedOut;

    public void Argument(string name, MemberRules rules, Type type, object? value)
    {
        _path.EnterMember(name);
        Apply(rules, value, value ?? new object(), rules.Name);
        if (!rules.IsSkipped && book.HoldsRules(type))
        {
            Value(value);
        }

        _path.Leave();
    }

    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicProperties, typeof(KeyValuePair<,>))]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The dependency keeps the properties.")]
    private static object? PartOf(object pair, string name) => pair.GetType().GetProperty(name)!.GetValue(pair);

    private void Value(object? value)
    {
        if (IsOver || JsonForms.IsNullOrUnset(value) || value is string)
        {
            return;
        }

        // No body is this deep, but a computed property can make objects without end.
        if (++_depth > 2 * JsonForms.MaxInputDepth)
        {
            throw new InvalidOperationException("Validation finds no end of this value. Put [SkipValidation] on the property that leads back.");
        }

        if (book.Of(value.GetType()) is { } rules)
        {
            Object(value, rules);
        }
        else
        {
            Container(value);
        }

        _depth--;
    }

    private void Container(object value)
    {
        if (value is IDictionary dictionary)
        {
            foreach (DictionaryEntry pair in dictionary)
            {
                _path.EnterKey(Convert.ToString(pair.Key, CultureInfo.InvariantCulture) ?? "");
                Value(pair.Key);
                Value(pair.Value);
                _path.Leave();
            }
        }
        else if (value is IEnumerable items)
        {
            Items(items);
        }
        else if (value is ITuple tuple)
        {
            Items(Enumerable.Range(0, tuple.Length).Select(index => tuple[index]));
        }
        else if (value.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>))
        {
            Member(book.JsonNameOf(null, "Key"), PartOf(value, "Key"));
            Member(book.JsonNameOf(null, "Value"), PartOf(value, "Value"));
        }
    }

    private void Items(IEnumerable items)
    {
        int index = 0;
        foreach (object? item in items)
        {
            _path.EnterItem(index++);
            Value(item);
            _path.Leave();
        }
    }

    private void Member(string name, object? value)
    {
        _path.EnterMember(name);
        Value(value);
        _path.Leave();
    }

    /// <summary>The rules of the whole object run only if its members are valid, so they can rely on those.</summary>
    private void Object(object value, TypeRules rules)
    {
        int before = Faults.Count;
        foreach (RuledMember member in rules.Members)
        {
            bool holdsRules = book.HoldsRules(member.Type);
            if (!IsOver && (holdsRules || member.Rules.Attributes.Length > 0))
            {
                _path.EnterMember(member.JsonName);
                object? part = member.Read(value);
                Apply(member.Rules, part, value, member.Rules.Name);
                Value(holdsRules ? part : null);
                _path.Leave();
            }
        }

        if (Faults.Count == before && Check(rules.Own, value, value, null) is { } broken)
        {
            Add(broken, rules);
        }

        if (Faults.Count == before && rules.ValidatesItself)
        {
            var context = new ValidationContext(value, rules.Own.DisplayName, services, null);
            foreach (ValidationResult result in (((IValidatableObject)value).Validate(context) ?? []).OfType<ValidationResult>().Take(MaxFaults))
            {
                Add(result, rules);
            }
        }
    }

    private void Add(ValidationResult result, TypeRules owner)
    {
        foreach (string member in result.MemberNames.DefaultIfEmpty("").TakeWhile(_ => !IsOver))
        {
            string place = string.IsNullOrEmpty(member) ? Place : $"{Place}.{book.JsonNameOf(owner, member)}";
            Faults.Add((place, result.ErrorMessage ?? "The value is invalid."));
        }
    }

    private void Apply(MemberRules rules, object? value, object owner, string member)
    {
        if (Check(rules, value, owner, member) is { } broken)
        {
            Faults.Add((Place, broken.ErrorMessage ?? "The value is invalid."));
        }
    }

    private ValidationResult? Check(MemberRules rules, object? value, object owner, string? member)
    {
        if (IsOver || rules.Attributes.Length == 0)
        {
            return null;
        }

        var context = new ValidationContext(owner, rules.DisplayName, services, null) { MemberName = member };
        foreach (ValidationAttribute attribute in rules.Attributes)
        {
            try
            {
                if (attribute.GetValidationResult(JsonForms.IsNullOrUnset(value) ? null : value, context) is { } broken)
                {
                    return broken;
                }
            }
            catch (RegexMatchTimeoutException)
            {
                // Each further item of a list could take as long.
                _hasTimedOut = true;
                return new ValidationResult(attribute.FormatErrorMessage(rules.DisplayName));
            }
        }

        return null;
    }
}
