using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>Reads sets and dictionaries. A null key is malformed. Two equal keys were written by a build that compared them differently.</summary>
internal sealed class KeyedReader(CodecModel codec, CodecEmitter emitter) : ICollectionReader
{
    private const string Frozen = "global::System.Collections.Frozen";

    public void Emit(CodeWriter read) => EmitFilling(read, index => emitter.ReadPart(codec, index));

    /// <summary>Wraps a statement that reads a member, so that the refusal of two equal keys names it. Codecs know only types.</summary>
    public static string Naming(string member, string statement) => new CodeWriter().Open("try").Line(statement).Close()
        .Open($"catch ({Malformed} error) when (global::Dike.StateCollections.IsCollision(error))")
        .Line($"throw global::Dike.StateCollections.CollisionIn({Text(member.TrimStart('@'))}, error);").Close().ToBody();

    /// <summary>Emits the same in two steps, for a collection whose comparer is known or works only later: the entries as they come, and a collection of them with the comparer of another.</summary>
    public void EmitInTwoSteps(string hasLength)
    {
        bool isSet = CollectionForms.IsSet(codec.Form);
        string entry = isSet ? emitter.Part(codec, 0).Type : $"({emitter.Part(codec, 0).Type}, {emitter.Part(codec, 1).Type})";
        string entries = $"global::System.Collections.Generic.List<{entry}>";
        var read = new CodeWriter();
        read.Open($"if (!{hasLength})").Line(codec.IsStateCollection ? "length = 0;" : "return null;").Close().Line();
        read.Line($"var entries = new {entries}(length);").Open("for (int index = 0; index < length; index++)");
        read.Line($"entries.Add({(isSet ? emitter.ReadPart(codec, 0) : $"({emitter.ReadPart(codec, 0)}, {emitter.ReadPart(codec, 1)})")});").Close().Line().Line("return entries;");
        emitter.EmitMethod($"{entries} ReadEntriesOf{codec.Name}(ref {Reader} reader{CodecEmitter.DepthParameter(codec)})", read.ToBody());

        if (codec.IsFilledLater)
        {
            EmitSecondStep("Fill", entries, isNew: CollectionForms.IsRefilled(codec.Form));
        }

        if (codec.IsRefilledLast)
        {
            EmitSecondStep("Refill", entries, isNew: false);
        }
    }

    private void EmitSecondStep(string verb, string entries, bool isNew)
    {
        var fill = new CodeWriter();
        fill.Open("if (entries is null)").Line("return null;").Close().Line().Line("int length = entries.Count;");
        if (isNew)
        {
            fill.Line($"existing = existing is null ? null : new {codec.Type}(existing.Comparer);");
        }

        EmitFilling(fill, index => CollectionForms.IsSet(codec.Form) ? "entries[index]" : "entries[index].Item" + Number(index + 1));
        emitter.EmitMethod($"{codec.Type} {verb}{codec.Name}({entries} entries, {codec.Type} existing)", fill.ToBody());
    }

    private void EmitFilling(CodeWriter read, Func<int, string> partOfEntry)
    {
        CodecModel key = emitter.Part(codec, 0);
        if (codec.Form == TypeForm.SortedList)
        {
            // Entries come in the order of their bytes. Each that is added before the end of such a list moves all behind it, so a tree sorts them first.
            read.Line($"var list = {Make(key)};").Line("list.Clear();");
            read.Line($"var items = new global::System.Collections.Generic.SortedDictionary<{key.Type}, {emitter.Part(codec, 1).Type}>(list.Comparer);");
        }
        else
        {
            read.Line($"var items = {Make(key)};");
            if (CollectionForms.IsRefilled(codec.Form))
            {
                read.Line("items.Clear();");
            }
        }

        bool isSet = CollectionForms.IsSet(codec.Form);
        read.Open("for (int index = 0; index < length; index++)");
        read.Line($"{key.Type} key = {partOfEntry(0)};");
        if (codec.Form == TypeForm.PriorityQueue)
        {
            read.Line($"items.Enqueue({partOfEntry(1)}, key);").Close().Line().Line("return items;");
            return;
        }

        if ((key.IsReference || key.Form == TypeForm.Nullable) && !isSet)
        {
            read.Open("if (key is null)").Line($"throw {emitter.Shared(codec, $"Malformed({Text(codec.ContractType)})")};").Close().Line();
        }

        string comparer = CollectionForms.IsImmutableKeyed(codec.Form) ? "items.KeyComparer" : "items.Comparer";
        string collision = $"Collision<{key.Type}>({Text(codec.ContractType)}, key, {(isSet ? "items" : "items.Keys")}, {comparer})";
        read.Open($"if ({(isSet ? "!items.Add(key)" : "items.ContainsKey(key)")})").Line($"throw global::Dike.StateCollections.{collision};").Close();
        if (!isSet)
        {
            read.Line().Line($"items.Add(key, {partOfEntry(1)});");
        }

        read.Close().Line();
        if (codec.Form == TypeForm.SortedList)
        {
            read.Open("foreach (var item in items)").Line("list.Add(item.Key, item.Value);").Close().Line();
        }

        read.Line(codec.Form switch
        {
            TypeForm.SortedList => "return list;",
            TypeForm.FrozenSet => $"return {Frozen}.FrozenSet.ToFrozenSet(items, items.Comparer);",
            TypeForm.FrozenDictionary => $"return {Frozen}.FrozenDictionary.ToFrozenDictionary(items, items.Comparer);",
            _ when CollectionForms.IsImmutableKeyed(codec.Form) => "return items.ToImmutable();",
            _ => codec.Conversion.Length == 0 ? "return items;" : $"return {codec.Conversion}(items);",
        });
    }

    private string Make(CodecModel key)
    {
        string ordinal = CollectionForms.IsSorted(codec.Form) && key.Scalar == "String" ? "global::System.StringComparer.Ordinal" : "";
        switch (codec.Form)
        {
            case TypeForm.SetInterface or TypeForm.FrozenSet:
                return $"new global::System.Collections.Generic.HashSet<{key.Type}>({Existing()})";
            case TypeForm.DictionaryInterface or TypeForm.FrozenDictionary:
                return $"new global::System.Collections.Generic.Dictionary<{key.Type}, {emitter.Part(codec, 1).Type}>({Existing()})";
        }

        if (!CollectionForms.IsImmutableKeyed(codec.Form))
        {
            return $"existing ?? new {codec.Type}({ordinal})";
        }

        string empty = ordinal.Length == 0 ? $"{codec.Type}.Empty" : $"{codec.Type}.Empty.{(CollectionForms.IsSet(codec.Form) ? "WithComparer" : "WithComparers")}({ordinal})";
        return $"(existing is null ? {empty} : existing.Clear()).ToBuilder()";
    }

    private string Existing() => CollectionForms.HasComparer(codec.Form) ? "existing?.Comparer" : "";
}
