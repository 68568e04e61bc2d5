using System.Collections.Concurrent;
using Dike.AspNetCore.Json;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;

namespace Dike.AspNetCore.Validation;

/// <summary>The rules of the types in one machine's arguments. Thread-safe.</summary>
internal sealed class RuleBook(JsonForms forms)
{
    private readonly ConcurrentDictionary<Type, TypeRules?> _types = [];
    private readonly ConcurrentDictionary<Type, bool> _holdsRules = [];

    /// <summary>Null for a type of .NET.</summary>
    public TypeRules? Of(Type type) => _types.GetOrAdd(type, static (type, forms) => IsOfUser(type) ? new TypeRules(type, forms) : null, forms);

    /// <summary>Whether a value of this declared type, or anything in it, can break a rule.</summary>
    public bool HoldsRules(Type type) =>
        _holdsRules.GetOrAdd(type, static (type, book) => book.Reach(type).Any(part => book.Of(part)?.HasAny == true), this);

    public string JsonNameOf(TypeRules? owner, string member) => owner?.Find(member)?.JsonName ?? forms.NameOf(member);

    /// <summary>A member that has an attribute in the source and none by reflection, because Native AOT has removed it. Otherwise null.</summary>
    public string? FindLost(IEnumerable<Type> parameters, Layout arguments, WebJson notes)
    {
        HashSet<string> found = new(StringComparer.OrdinalIgnoreCase);
        foreach (Type type in parameters.SelectMany(Reach))
        {
            IEnumerable<RuledMember> ruled = Of(type)?.Members.Where(member => member.Rules.Attributes.Length > 0) ?? [];
            found.UnionWith(ruled.Select(member => $"{TypeNames.BareOf(type)}.{member.Rules.Name.TrimStart('_')}"));
        }

        IEnumerable<string> declared =
            from layout in WebJson.Reach(arguments)
            where layout.Form is LayoutForm.Class or LayoutForm.Struct
            from member in layout.Members
            where notes.RulesAt(member.Place).Any(rule => rule != SchemaNote.SkipRules)
            select $"{TypeNames.BareOf(layout.Type)}.{member.Name.TrimStart('_')}";
        return declared.FirstOrDefault(member => !found.Contains(member));
    }

    private static bool IsOfUser(Type type) => !type.IsArray && !type.IsEnum && !JsonPlace.IsOfPlatform(type);

    private HashSet<Type> Reach(Type root)
    {
        HashSet<Type> all = [root];
        for (var open = new Stack<Type>(all); open.TryPop(out Type? type);)
        {
            foreach (Type part in PartsOf(type).Where(all.Add))
            {
                open.Push(part);
            }
        }

        return all;
    }

    private IEnumerable<Type> PartsOf(Type type) => Of(type) is { } rules
        ? rules.Members.Select(member => member.Type).Concat(forms.Stored.SubclassesOf(type).Select(one => one.Type).OfType<Type>())
        : new JsonPlace(type, []).Arguments.Select(argument => argument.Type);
}
