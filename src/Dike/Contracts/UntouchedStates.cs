using MemoryPack;

namespace Dike;

/// <summary>MemoryPack's states for machines without packable types. Only the code of those ever changes one, so all threads share these, and need not rent one for each value.</summary>
internal static class UntouchedStates
{
    public static readonly MemoryPackWriterOptionalState Writer = MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
    public static readonly MemoryPackReaderOptionalState Reader = MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
}
