namespace Dike.Node.Security;

/// <summary>Who is at the other end of a connection.</summary>
/// <param name="Name">The name of its token or certificate.</param>
/// <param name="Role">What it may do.</param>
/// <param name="Proof">How it was authenticated, for the log.</param>
internal sealed record Principal(string Name, DikeRole Role, string Proof)
{
    /// <summary>Has full access, because a node's own clients look like any other in plaintext.</summary>
    public static Principal Plaintext { get; } = new("", DikeRole.Node, "");

    public override string ToString() => this == Plaintext ? "an unauthenticated caller" : $"'{Name}' (role {Role}, by {Proof})";
}
