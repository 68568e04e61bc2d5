using Dike.Json;
using Dike.Migration;

namespace Dike.AspNetCore.Binding;

/// <summary>An argument or a part of one, as <c>KeyArgument</c> and <c>AllowAnyValue</c> name it.</summary>
/// <param name="Name">Such as <c>lines.product</c>. The items of a list have the list's name. Empty for all arguments together.</param>
/// <param name="Layout">Its type.</param>
internal readonly record struct ArgumentPlace(string Name, Layout Layout)
{
    public bool IsString => Layout is { Form: LayoutForm.Scalar, Kind: nameof(String) };

    /// <summary>Its members, its item, its key and value, and its subclasses.</summary>
    public IEnumerable<ArgumentPlace> Parts => Layout.Form switch
    {
        LayoutForm.Enum => [],
        _ when Layout.IsBytes => [],
        _ => [.. Layout.Members.Select(Member), .. Enumerable.Range(0, Layout.Parts.Length).Select(Item), .. Layout.Cases.Select(Subclass)],
    };

    /// <summary>Whether a value of this type can spell a key by itself. Of a <c>[MemoryPackable]</c> type, nothing is known.</summary>
    public static bool IsText(Layout type) => type.Form == LayoutForm.Opaque || type.IsBytes
        || type is { Form: LayoutForm.Scalar, Kind: "String" or "Char" or "Guid" or "Uri" or "Version" or "JsonElement" };

    public static bool IsNumber(Layout type) => type.Form == LayoutForm.Scalar && WebJson.IsNumber(type.Kind);

    public ArgumentPlace Member(LayoutMember member) => Inside(WebJson.NameOf(member.Name), member.Layout);

    /// <param name="index">0, or 1 for the value of a dictionary.</param>
    public ArgumentPlace Item(int index) =>
        Layout.Parts.Length == 1 ? this with { Layout = Layout.Parts[0] } : Inside(index == 0 ? "key" : "value", Layout.Parts[index]);

    public ArgumentPlace Subclass(LayoutMember subclass) => this with { Layout = subclass.Layout };

    /// <summary>Whether that name is its own, or begins with it.</summary>
    public bool Leads(string name) => Name.Length == 0 || $"{name}.".StartsWith($"{Name}.", StringComparison.OrdinalIgnoreCase);

    /// <summary>The places with that name, one for each subclass that has it.</summary>
    public IEnumerable<ArgumentPlace> Find(string name) => Name.Equals(name, StringComparison.OrdinalIgnoreCase)
        ? [this]
        : Parts.Where(part => part.Leads(name)).SelectMany(part => part.Find(name));

    private ArgumentPlace Inside(string name, Layout layout) => new(Name.Length == 0 ? name : $"{Name}.{name}", layout);
}
