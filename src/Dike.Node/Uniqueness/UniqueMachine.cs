using Dike.Uniqueness;

namespace Dike.Node.Uniqueness;

/// <summary>The owner of one unique value. Rejections are stored and shown to users, so they do not name the owner.</summary>
[StateMachine(UniqueContract.Name)]
internal sealed partial class UniqueMachine
{
    private string? _owner;

    [Command]
    public Reply Claim(string owner)
    {
        if (_owner is not null && _owner != owner)
        {
            return Reply.Reject(DikeUniqueValue.TakenCode, "The value is taken.");
        }

        _owner = owner;
        return Reply.Done;
    }

    [Command]
    public Reply Release(string owner, CommandContext context)
    {
        if (_owner is not null && _owner != owner)
        {
            return Reply.Reject(DikeUniqueValue.NotOwnerCode, "The value has another owner.");
        }

        context.Forget();
        return Reply.Done;
    }

    [Query]
    public string? Owner() => _owner;
}
