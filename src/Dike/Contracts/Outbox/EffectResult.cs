using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using System.Text.Json.Serialization;

namespace Dike;

/// <summary>How an effect without a value has ended.</summary>
/// <param name="Id">What starting the effect returned.</param>
/// <param name="Error">Why it gave up, or null.</param>
public readonly record struct EffectResult(Guid Id, string? Error = null)
{
    /// <summary>Why it gave up, or null. See <see cref="MayHaveHappened"/> before you treat it as not done.</summary>
    public string? Error
    {
        get => EffectErrors.WithoutMark(StoredError);
        init => StoredError = EffectErrors.ToStored(value, MayHaveHappened, Code);
    }

    /// <summary>Whether the effect returned.</summary>
    [MemberNotNullWhen(false, nameof(Error))]
    public bool Succeeded => Error is null;

    /// <summary>
    /// False only if the effect certainly did nothing, as when it threw <see cref="PermanentEffectException"/>.
    /// After any other failure, an attempt may have reached the service. True for a success.
    /// </summary>
    /// <remarks>A unit test makes a declined result with <c>new(id, "declined") { MayHaveHappened = false }</c>.</remarks>
    public bool MayHaveHappened
    {
        get => EffectErrors.MayHaveHappened(StoredError);
        init => StoredError = EffectErrors.ToStored(StoredError, value, Code);
    }

    /// <summary>The <see cref="PermanentEffectException.Code"/> with which it gave up, or null.</summary>
    public string? Code
    {
        get => EffectErrors.CodeOf(StoredError);
        init => StoredError = EffectErrors.ToStored(StoredError, MayHaveHappened, value);
    }

    /// <summary>For generated code: <see cref="Error"/>, <see cref="Code"/> and <see cref="MayHaveHappened"/> in one string.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [JsonIgnore]
    public string? StoredError { get; private init; } = Error;

    /// <summary>It prints the members of release 0.4 only, because logged commands may have stored this string.</summary>
    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append(CultureInfo.InvariantCulture, $"Id = {Id}, Error = {Error}, Succeeded = {Succeeded}");
        return true;
    }
}
