using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Dike;

/// <summary>A queue for large state: a command costs only as much as the items that it reads or writes.</summary>
/// <remarks>Declare it as a <c>readonly</c> field of a state machine. It is stored like <see cref="Queue{T}"/>, and reads its data.</remarks>
/// <typeparam name="T">The items, which may be mutable.</typeparam>
[CollectionBuilder(typeof(StateCollections), nameof(StateCollections.CreateQueue))]
[SuppressMessage("Naming", "CA1711", Justification = "It is a queue.")]
public sealed class StateQueue<T> : IReadOnlyCollection<T>, IStateCollection
{
    /// <summary>Creates an empty queue.</summary>
    public StateQueue() => Store = new(0);

    /// <summary>Creates an empty queue with room for <paramref name="capacity"/> items.</summary>
    public StateQueue(int capacity) => Store = new(capacity);

    /// <summary>Creates a queue of the items of <paramref name="collection"/>.</summary>
    public StateQueue(IEnumerable<T> collection)
        : this() => Store.Splice(0, 0, collection.ToArray());

    /// <inheritdoc/>
    public int Count => Store.Count;

    string IStateCollection.Member => Store.Codec!.Member;

    internal SequenceStore<T> Store { get; set; }

    /// <inheritdoc cref="Queue{T}.Enqueue"/>
    public void Enqueue(T item) => Store.Splice(Count, 0, [item]);

    /// <inheritdoc cref="Queue{T}.Dequeue"/>
    public T Dequeue()
    {
        T item = Peek();
        Store.Splice(0, 1);
        return item;
    }

    /// <inheritdoc cref="Queue{T}.TryDequeue"/>
    public bool TryDequeue([MaybeNullWhen(false)] out T result)
    {
        bool hasItem = Count > 0;
        result = hasItem ? Dequeue() : default;
        return hasItem;
    }

    /// <inheritdoc cref="Queue{T}.Peek"/>
    public T Peek() => Count > 0 ? Store.Get(0) : throw new InvalidOperationException("The queue is empty.");

    /// <inheritdoc cref="Queue{T}.TryPeek"/>
    public bool TryPeek([MaybeNullWhen(false)] out T result)
    {
        result = Count > 0 ? Peek() : default;
        return Count > 0;
    }

    /// <inheritdoc cref="Queue{T}.Clear"/>
    public void Clear() => Store.Splice(0, Count);

    /// <inheritdoc cref="Queue{T}.Contains"/>
    public bool Contains(T item) => Store.IndexOf(item) >= 0;

    /// <inheritdoc cref="Queue{T}.ToArray"/>
    public T[] ToArray() => Store.ToArray();

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => Store.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    long IStateCollection.Weigh(long most) => Store.Weigh(most);

    CollectionImage IStateCollection.Capture() => Store.Capture();
}
