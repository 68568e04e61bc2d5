namespace Dike.Release;

/// <summary>In release 0.6, an empty parent means no unique value. The stored data holds its code hashes, so it must not be edited.</summary>
[StateMachine]
[DikeUnique("Path", nameof(_parent), nameof(_name))]
public sealed partial class Folder
{
    private string _parent = "";
    private string _name = "";

    [Command]
    public void Move(string parent, string name) => (_parent, _name) = (parent, name);

    [Query]
    public string Path() => $"{_parent}/{_name}";
}
