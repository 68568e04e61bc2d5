using Dike;

namespace Shop;

// The sample keeps orders for good and sessions for half an hour, which would look like a leak in ten minutes.
public sealed partial class Order
{
    [Command]
    public void Delete(CommandContext context) => context.Forget();
}

public sealed partial class Session
{
    [Command]
    public void Close(CommandContext context) => context.Forget();
}
