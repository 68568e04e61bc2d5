namespace Dike.Analyzers.Tests.Placement;

/// <summary>The sources of one sample in one place.</summary>
internal sealed class PlacedSources(Sample sample, Place place)
{
    public Sample Sample => sample;

    public string Machine => sample.Name + "Self";

    /// <summary>Whether C# lets the sample stand there.</summary>
    public bool IsPossible => place switch
    {
        Place.PartialDefinition or Place.PartialImplementation => sample.Target is Target.StaticMethod or Target.Member,
        Place.Override or Place.Overridden or Place.OverriddenInPackage or Place.Interface => sample.Target == Target.Member,
        Place.BaseClass => sample.Target != Target.Assembly,
        _ => true,
    };

    public bool IsForeign => place >= Place.OverriddenInPackage;

    /// <summary>It must come first in its file.</summary>
    public string AssemblyMark => sample.Target == Target.Assembly && place != Place.Nowhere ? $"[assembly: {sample.Mark}]\n" : "";

    /// <summary>The base class or the other part, with the sample's types. For a foreign place, the library has it.</summary>
    public string Elsewhere => InNamespace(sample.Types + "\n" + place switch
    {
        Place.Plain or Place.Nowhere => "",
        Place.OtherPart => $"{ClassMark} public partial class {Holder} {{ {Whole("", isMarked: true)} }}",
        Place.PartialDefinition or Place.PartialImplementation =>
            $"public partial class {Holder} {{ {Bare("partial", place == Place.PartialDefinition, isCommand: false)} }}",
        Place.Interface => $"public interface Above {{ {Bare("", isMarked: true, isCommand: false)} }}",
        Place.Override or Place.Overridden or Place.OverriddenInPackage =>
            $"public abstract class Above {{ {Bare("abstract", place != Place.Override, isCommand: true)} }}",
        _ => $"{ClassMark} public abstract class Above {{ {Whole("", isMarked: true).Replace("<Self>", "", StringComparison.Ordinal)} }}",
    });

    public string Own
    {
        get
        {
            string member = place switch
            {
                Place.Plain or Place.Nowhere => Whole("", place == Place.Plain),
                Place.PartialDefinition or Place.PartialImplementation => Whole("partial", place == Place.PartialImplementation),
                Place.Override or Place.Overridden or Place.OverriddenInPackage => Whole("override", place == Place.Override),
                Place.Interface => Whole("", isMarked: false),
                _ => "",
            };
            string above = place >= Place.BaseClass && sample.Target != Target.Assembly ? " : Above" : "";
            string marks = (sample.Attribute == "StateMachine" ? "" : "[StateMachine]") + (place == Place.Plain ? ClassMark : "");
            return InNamespace(sample.IsInStoredType
                ? $"public sealed partial class Item{above} {{ public int Id {{ get; set; }} {member} }}\n"
                    + "[StateMachine] public partial class Self { private Item _item = new(); [Query] public int Id() => _item.Id; }"
                : $"{marks} public partial class Self{above} {{ {member} {sample.Rest} }}");
        }
    }

    private string Holder => sample.IsInStoredType ? "Item" : "Self";

    private string ClassMark => sample.Target == Target.Class ? $"[{sample.Mark}]" : "";

    private string InNamespace(string code) => $"namespace {sample.Name} {{\n{code.Replace("Self", Machine, StringComparison.Ordinal)}\n}}\n";

    private string Whole(string modifier, bool isMarked) =>
        Head(sample.Body.Contains("await", StringComparison.Ordinal) ? "async " + modifier : modifier, isMarked, isCommand: true) + sample.Body;

    private string Bare(string modifier, bool isMarked, bool isCommand) =>
        Head(modifier, isMarked, isCommand) + (sample.Body == Sample.PropertyBody ? " { get; set; }" : ";");

    private string Head(string modifier, bool isMarked, bool isCommand) => sample.Head
        .Replace("%", modifier, StringComparison.Ordinal)
        .Replace("#", isCommand ? "[Command]" : "", StringComparison.Ordinal)
        .Replace("$", isMarked ? $"[{sample.Mark}]" : "", StringComparison.Ordinal);
}
