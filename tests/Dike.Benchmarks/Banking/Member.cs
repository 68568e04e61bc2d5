namespace Dike.Benchmarks.Banking;

/// <summary>A customer, like a row of the table <c>member</c> in <see cref="PostgresBank"/>.</summary>
[StateMachine, DikeUnique("Email", nameof(_email))]
internal sealed partial class Member
{
    private string _email = "";
    private int _notices;

    [Command]
    public void SignUp(string email) => _email = email;

    [Command]
    public void Notify() => _notices++;

    [Query]
    public string Email() => _email;
}

/// <summary>A customer's session, like a row of the table <c>login</c>.</summary>
[StateMachine]
internal sealed partial class Login
{
    private string _member = "";

    [Command]
    public void Open(string member) => _member = member;

    [Query]
    public string Owner() => _member;
}
