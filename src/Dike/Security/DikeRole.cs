namespace Dike;

/// <summary>What a caller may do. From <see cref="Client"/> on, each role includes the one before it.</summary>
public enum DikeRole
{
    /// <summary>Reads all data except the Data Protection keys, and changes nothing. In a certificate's subject: <c>OU=dike-reader</c>.</summary>
    Reader = 0,

    /// <summary>Sends commands, queries and transactions. In a certificate's subject: <c>OU=dike-client</c>.</summary>
    Client = 1,

    /// <summary>Also inspects and administers the cluster. In a certificate's subject: <c>OU=dike-admin</c>.</summary>
    Admin = 2,

    /// <summary>Also joins the cluster and replicates. Only a certificate gives this role: <c>OU=dike-node</c>.</summary>
    Node = 3,
}
