using Dike.Generators.Models;
using Dike.Generators.Shapes;
using static Dike.Generators.Emitting.GeneratedNames;

namespace Dike.Generators.Emitting;

/// <summary>
/// Emits what writes sets and dictionaries: in the order of their encoded entries, because their own order follows history, culture or hash seeds. An ordered dictionary is written as it is.
/// MemoryPack numbers objects that refer to each other in the order in which they are written, so values that may have such objects are written behind the sorting.
/// </summary>
internal sealed class KeyedWriter(CodecModel codec, CodecEmitter emitter)
{
    private const string Lists = "global::System.Collections.Generic";

    private readonly bool _isSet = CollectionForms.IsSet(codec.Form);
    private readonly CodecModel _key = emitter.Part(codec, 0);

    public void Emit()
    {
        string depth = codec.IsRecursive ? ", depth" : "";
        string entries = $"WriteEntriesOf{codec.Name}(ref writer, value{depth});";
        if (!CollectionForms.HasComparer(codec.Form))
        {
            emitter.EmitWriteMethod(codec, "Write", "", Entries());
            return;
        }

        emitter.EmitWriteMethod(codec, "WriteEntriesOf", "", Entries());
        emitter.EmitWriteMethod(codec, "Write", "", $"{ComparerCheck(initial: null)}\n{entries}");
        if (codec.IsReplaceable)
        {
            emitter.EmitWriteMethod(codec, "Export", $", {codec.Type} initial", $"{ComparerCheck("initial")}\n{entries}");
        }
    }

    /// <summary>The calls that refuse a collection, which is not null, with other comparers than a restore would give it.</summary>
    /// <param name="value">The collection.</param>
    /// <param name="initial">What a constructor has made for its place; null where a restore takes the default comparers.</param>
    /// <param name="codec">Its codec.</param>
    /// <param name="partAt">Those of its keys and values.</param>
    public static IEnumerable<string> ComparerChecks(string value, string? initial, CodecModel codec, Func<int, CodecModel> partAt)
    {
        yield return Require(ComparerOf(codec), DefaultComparer(codec, partAt(0)));

        // It decides whether an entry is replaced by an equal one.
        if (codec.Form is TypeForm.ImmutableDictionary or TypeForm.ImmutableSortedDictionary)
        {
            yield return Require("ValueComparer", $"(object){Lists}.EqualityComparer<{partAt(1).Type}>.Default");
        }

        string Require(string comparer, string usual) =>
            $"RequireComparer({value}.{comparer}, {(initial is null ? usual : $"{initial} is null ? {usual} : {initial}.{comparer}")}, {Text(codec.ContractType)});";
    }

    private string Entries()
    {
        var write = new CodeWriter();
        emitter.EmitAbsence(write, codec, "value is null");
        if (_key.CanChange && codec.Form != TypeForm.PriorityQueue && CollectionForms.HasComparer(codec.Form))
        {
            write.Line(emitter.Shared(codec, KeyCheck()));
        }

        return codec.Form switch
        {
            TypeForm.OrderedDictionary => InTheirOrder(write),
            TypeForm.PriorityQueue => InHeapOrder(write),
            _ => InOrderOfBytes(write),
        };
    }

    /// <summary>Enqueueing the items in this order moves none of them, so a restored queue breaks ties as the original does.</summary>
    private string InHeapOrder(CodeWriter write)
    {
        write.Line(emitter.WriteNumber(codec, "value.Count")).Open("foreach (var item in value.UnorderedItems)");
        return write.Line(emitter.WritePart(codec, 0, "item.Priority")).Line(emitter.WritePart(codec, 1, "item.Element")).Close().ToBody();
    }

    private string InTheirOrder(CodeWriter write)
    {
        write.Line(emitter.WriteNumber(codec, "value.Count")).Open(EachItem());
        return write.Line(emitter.WritePart(codec, 0, "item.Key")).Line(emitter.WritePart(codec, 1, "item.Value")).Close().ToBody();
    }

    private string InOrderOfBytes(CodeWriter write)
    {
        bool isValueLate = !_isSet && emitter.Part(codec, 1).HoldsReferences;
        write.Line("using var sorted = global::Dike.SortedEntries.Rent();");
        if (_key.HoldsReferences)
        {
            write.Line("using var references = global::MemoryPack.MemoryPackWriterOptionalStatePool.Rent(writer.Options);");
        }

        write.Line($"var entries = new {Writer}(ref sorted.Buffer, {(_key.HoldsReferences ? "references" : "writer.OptionalState")});");
        if (isValueLate)
        {
            write.Line($"var values = new {Lists}.List<{emitter.Part(codec, 1).Type}>();");
        }

        write.Open(EachItem());
        write.Line(emitter.WritePart(codec, 0, _isSet ? "item" : "item.Key", "entries"));
        if (!_isSet)
        {
            write.Line(isValueLate ? "values.Add(item.Value);" : emitter.WritePart(codec, 1, "item.Value", "entries"));
        }

        write.Line("sorted.End(entries.WrittenCount);").Close().Line();
        write.Line("entries.Flush();");
        if (_key.HoldsReferences)
        {
            write.Line(emitter.Shared(codec, $"RequireNoReferences(references, {Text(codec.ContractType)});"));
        }

        write.Line("sorted.Sort();").Line(emitter.WriteNumber(codec, "sorted.Count"));
        write.Open("for (int rank = 0; rank < sorted.Count; rank++)").Line(emitter.Shared(codec, "WriteBytes(ref writer, sorted.BytesAt(rank));"));
        if (isValueLate && _key.Form is not (TypeForm.Scalar or TypeForm.Enum))
        {
            string message = $"Two keys of {codec.ContractType} have the same content, so nothing puts their values in order. Give the keys an Equals.";
            write.Open("if (rank > 0 && global::System.MemoryExtensions.SequenceEqual(sorted.BytesAt(rank), sorted.BytesAt(rank - 1)))").Line($"throw new {Malformed}({Text(message)});").Close().Line();
        }

        if (isValueLate)
        {
            write.Line(emitter.WritePart(codec, 1, "values[sorted.IndexAt(rank)]"));
        }

        return write.Close().ToBody();
    }

    private string EachItem() =>
        $"foreach ({(_isSet ? _key.Type : $"{Lists}.KeyValuePair<{_key.Type}, {emitter.Part(codec, 1).Type}>")} item in {Items()})";

    private string Items() => codec.IsStateCollection ? "global::Dike.StateCollections.Unordered(value)" : "value";

    /// <summary>
    /// A reader makes the collection with a comparer it knows: the default one, or the one that the machine's constructor chose. With another one
    /// a restored replica would find other keys than a live one, so writing fails instead, on all replicas alike.
    /// </summary>
    private string ComparerCheck(string? initial)
    {
        IEnumerable<string> calls = ComparerChecks("value", initial, codec, index => emitter.Part(codec, index)).Select(call => emitter.Shared(codec, call));
        return new CodeWriter().Open("if (value is not null)").Line(string.Join("\n", calls)).Close().End();
    }

    /// <summary>A key that was changed in place is not where it belongs. A restore would put it there, or fail on two that have become equal.</summary>
    private string KeyCheck()
    {
        string keys = $"<{_key.Type}>({(_isSet ? "value" : "value.Keys")}, value.{ComparerOf(codec)}, ";
        return (CollectionForms.IsSorted(codec.Form) ? $"RequireKeysInOrder{keys}" : $"RequireKeysFound{keys}value.{(_isSet ? "Contains" : "ContainsKey")}, ") + $"{Text(codec.ContractType)});";
    }

    private static string DefaultComparer(CodecModel codec, CodecModel key)
    {
        string sorted = key.Scalar == "String" ? "global::System.StringComparer.Ordinal" : $"{Lists}.Comparer<{key.Type}>.Default";
        return "(object)" + (CollectionForms.IsSorted(codec.Form) ? sorted : $"{Lists}.EqualityComparer<{key.Type}>.Default");
    }

    private static string ComparerOf(CodecModel codec) => CollectionForms.IsImmutableKeyed(codec.Form) ? "KeyComparer" : "Comparer";
}
