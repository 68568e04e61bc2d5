using Dike.Uniqueness;

namespace Dike.Node.Uniqueness;

/// <summary>The owners of one value in all its spellings. Rejections are stored and shown to users, so they do not name an owner.</summary>
[StateMachine(UniqueContract.Name)]
internal sealed partial class UniqueMachine
{
    private readonly List<(string Owner, string Spelling)> _claims = [];

    [Command]
    public Reply Claim(string owner, string spelling)
    {
        if (Array.Exists(OwnersOf(spelling), other => other != owner))
        {
            return Reply.Reject(DikeUniqueValue.TakenCode, "The value is taken.");
        }

        if (!_claims.Contains((owner, spelling)))
        {
            _claims.Add((owner, spelling));
        }

        return Reply.Done;
    }

    [Command]
    public Reply Release(string owner, string spelling, CommandContext context)
    {
        if (OwnersOf(spelling) is { Length: > 0 } owners && !owners.Contains(owner))
        {
            return Reply.Reject(DikeUniqueValue.NotOwnerCode, "The value has another owner.");
        }

        _claims.RemoveAll(claim => claim.Owner == owner && Overlap(claim.Spelling, spelling));
        if (_claims.Count == 0)
        {
            context.Forget();
        }

        return Reply.Done;
    }

    [Query]
    public Reply<string?> Owner(string spelling)
    {
        string[] owners = OwnersOf(spelling);
        return Array.Exists(owners, owner => owner != owners[0])
            ? Reply.Reject<string?>("unique-ambiguous", "Several owners have claimed spellings of the value without ignoreCase.")
            : Reply.With(owners.FirstOrDefault());
    }

    /// <summary>A call that ignores case has the empty spelling.</summary>
    private static bool Overlap(string one, string other) => one.Length == 0 || other.Length == 0 || one == other;

    private string[] OwnersOf(string spelling) => [.. _claims.Where(claim => Overlap(claim.Spelling, spelling)).Select(claim => claim.Owner)];
}
