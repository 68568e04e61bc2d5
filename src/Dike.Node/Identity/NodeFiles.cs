using Dike.Node.Persistence;
using Dike.Storage;
using Dike.Storage.Files;
using Dike.Wire;

namespace Dike.Node.Identity;

/// <summary>
/// What a node keeps in its data directory besides the journal: who it is and which cluster it belongs to. What is on disk wins over the configuration;
/// a contradiction is refused before anything is changed, naming both sides.
/// </summary>
internal sealed class NodeFiles : IDisposable
{
    public const string IdentityDocument = "identity";

    public const string MembershipDocument = "membership";

    private NodeFiles(DataDirectory directory, NodeIdentity identity, ClusterMembership? membership)
    {
        Directory = directory;
        Identity = identity;
        Membership = membership;
    }

    public DataDirectory Directory { get; }

    /// <summary>Who this node is, with the boot and the id of this start.</summary>
    public NodeIdentity Identity { get; private set; }

    /// <summary>The cluster it belongs to, or null. Durable before it is visible here. Safe to read from any thread.</summary>
    public ClusterMembership? Membership { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Opens and locks the directory, formats an empty one, and counts this start durably.</summary>
    /// <exception cref="DikeStorageException">The directory cannot be used, or belongs to another node or cluster.</exception>
    /// <exception cref="DikeConfigurationException">Its path is relative, and leads to no node.</exception>
    public static NodeFiles Open(DikeNodeOptions options)
    {
        RequireAnchored(options);
        try
        {
            DataDirectory directory = DataDirectory.Open(options.Node.DataDirectory, options.Platform.OpenFiles());
            try
            {
                return Open(directory, options);
            }
            catch
            {
                directory.Dispose();
                throw;
            }
        }
        catch (LogDamagedException error)
        {
            throw Refusal.Storage(error.Message, error);
        }
        catch (IOException error)
        {
            throw Refusal.Storage($"The data directory '{options.Node.DataDirectory}' (Dike:Node:DataDirectory) cannot be used: {error.Message}", error);
        }
    }

    /// <summary>What a directory says of its node and its cluster. Nothing is changed.</summary>
    /// <exception cref="DikeStorageException">A document is of another format, or missing.</exception>
    /// <exception cref="LogDamagedException">A document is damaged.</exception>
    public static (NodeIdentity? Identity, ClusterMembership? Membership) ReadKnown(DataDirectory directory)
    {
        NodeIdentity? known = Read(directory, IdentityDocument, NodeIdentity.Read);
        ClusterMembership? membership = Read(directory, MembershipDocument, ReadMembership);
        return known is not null || membership is null
            ? (known, membership)
            : throw Refusal.Storage($"The data directory '{directory.Location}' has a membership but no identity: a file was deleted. Restore it; a new identity would forget this node's votes.");
    }

    /// <summary>What is wrong with the directory of a member of several that has no list of boots, or null. A roster that is missing is no loss: the log says again who is named.</summary>
    public static LogDamagedException? MissingOf(DataDirectory directory, ClusterMembership? membership)
    {
        string path = directory.DocumentPath(PeerBoots.DocumentName);
        return membership is { Members.Length: > 1 } && !directory.Files.Exists(path)
            ? new LogDamagedException($"The document '{path}' is missing, and with it which nodes are barred. {LogDamagedException.WhatToDo}", path, 0) { IsLoss = true }
            : null;
    }

    /// <summary>Writes the membership, durably. Once in the life of a directory.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void Found(ClusterMembership membership)
    {
        Paxos.Invariant.Require(Membership is null);
        if (membership.Members.Length > 1)
        {
            PeerBoots.Begin(Directory);
        }

        Documents.Write(Directory, MembershipDocument, membership.Write);
        Membership = membership;
    }

    /// <summary>
    /// The leases that were granted before this start have run out: from now on only those count that this start grants, which are shorter.
    /// </summary>
    /// <param name="grantMs">The longest that these bind the node, in milliseconds.</param>
    /// <exception cref="IOException">It could not be written.</exception>
    public void OutliveGrants(long grantMs)
    {
        Paxos.Invariant.Require(grantMs < Identity.GrantMs, $"{grantMs} ms after {Identity.GrantMs}");
        Identity = Identity with { GrantMs = grantMs };
        Documents.Write(Directory, IdentityDocument, Identity.Write);
    }

    /// <summary>Sets all that is in the directory aside and makes this node a new incarnation, which belongs to no cluster yet and has never voted.</summary>
    /// <returns>Where everything is now.</returns>
    /// <exception cref="IOException">It could not be done, or not to its end; the next start does the rest.</exception>
    public string BeginAnew(NodePlatform platform)
    {
        ulong before = Identity.Incarnation;
        string place = Directory.SetAside($"{SettingAside.CopyPrefix}{before:x16}");
        Membership = null;
        Identity = new NodeIdentity(Identity.Name, platform.NextId(), 1) { GrantMs = Identity.GrantMs, Starts = [platform.NextId()] };
        Documents.Write(Directory, IdentityDocument, Identity.Write);
        Paxos.Invariant.Require(Identity.Incarnation != before, $"incarnation {before} again");
        return place;
    }

    public void Dispose() => Directory.Dispose();

    /// <summary>A start from another working directory would leave the data behind, and serve an empty cluster.</summary>
    private static void RequireAnchored(DikeNodeOptions options)
    {
        string path = options.Node.DataDirectory;
        if (options.IsDevelopment || !options.Platform.HasThreads || Path.IsPathFullyQualified(path))
        {
            return;
        }

        if (!DataDirectory.HasDocument(path, IdentityDocument))
        {
            throw Refusal.Configuration(
                $"Dike:Node:DataDirectory is the relative path '{path}', and '{Path.GetFullPath(path)}' holds no node. If this node has run "
                + "before, its data is below the working directory that it had then: give that full path. For a new node, give any full path. "
                + "Only in the environment Development does a relative path get a new node.");
        }
    }

    private static NodeFiles Open(DataDirectory directory, DikeNodeOptions options)
    {
        (NodeIdentity? known, ClusterMembership? membership) = ReadKnown(directory);
        if (known is not null && known.Name != options.Node.Name)
        {
            throw Refusal.Storage(
                $"The data directory '{directory.Location}' belongs to node '{known.Name}', this node is '{options.Node.Name}' (Dike:Node:Name). Correct the name, or name a directory of its own.");
        }

        if (membership is not null)
        {
            Compare(directory.Location, membership, options);
            RecoveryMark.RequireFinished(directory, membership);
            if (Read(directory, CopyMark.DocumentName, CopyMark.Read) is { } copy && copy.ClusterId == membership.ClusterId)
            {
                throw copy.Refuse(directory);
            }
        }

        NodeIdentity identity = known is null
            ? new NodeIdentity(options.Node.Name, options.Platform.NextId(), 1)
            : known with { Boot = known.Boot + 1 };
        ulong startId = options.Platform.NextId();
        identity = identity with { GrantMs = Math.Max(identity.GrantMs, options.Leases.GrantMs), Starts = StartIds.Add(identity.Starts, startId) };
        // Durable before anything of this start leaves the node: peers tell a restarted node from the one they knew by its boot.
        Documents.Write(directory, IdentityDocument, identity.Write);
        return new NodeFiles(directory, identity, membership);
    }

    private static void Compare(string location, ClusterMembership membership, DikeNodeOptions options)
    {
        if (membership.ClusterName != options.Cluster.Name)
        {
            throw Refusal.Storage(
                $"The data directory '{location}' belongs to cluster '{membership.ClusterName}', this node is configured for '{options.Cluster.Name}' (Dike:Cluster:Name). Correct the name, or name a directory of its own.");
        }
    }

    private static ClusterMembership ReadMembership(ReadOnlySpan<byte> document)
    {
        var reader = new WireReader(document);
        ClusterMembership membership = ClusterMembership.Read(ref reader);
        reader.End();
        return membership;
    }

    private delegate T Reader<T>(ReadOnlySpan<byte> document);

    private static T? Read<T>(DataDirectory directory, string name, Reader<T> read)
        where T : class
    {
        byte[]? document = directory.ReadDocument(name);
        try
        {
            return document is null ? null : read(document);
        }
        catch (InvalidFrameException error)
        {
            throw Refusal.Storage($"The document '{name}' in the data directory '{directory.Location}' cannot be used: {error.Message}. Use the build that wrote it, or restore the directory.", error);
        }
    }
}
