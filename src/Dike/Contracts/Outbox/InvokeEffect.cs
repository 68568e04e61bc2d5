using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>Decodes the arguments of an effect and calls it. Generated code.</summary>
/// <typeparam name="TTask">The task that it returns.</typeparam>
/// <param name="arguments">The arguments.</param>
/// <param name="effect">The attempt's context.</param>
/// <returns>The running attempt.</returns>
[EditorBrowsable(EditorBrowsableState.Never)]
public delegate TTask InvokeEffect<out TTask>(ref MemoryPackReader arguments, EffectContext effect);
