namespace Dike.Import;

/// <summary>Why a line below the header may be no data.</summary>
/// <param name="Kind">What the line looks like.</param>
/// <param name="MayBeSkipped">Whether that is so clear that the line is no broken row of data.</param>
/// <param name="Problem">Its fault even if it is invalid. Null if it then has those of its cells.</param>
internal readonly record struct Suspicion(string Kind, bool MayBeSkipped, string? Problem = null);
