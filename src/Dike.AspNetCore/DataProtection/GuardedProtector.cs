using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;

namespace Dike.AspNetCore.DataProtection;

/// <summary>Tells the request when the cluster has not given a protector its keys. Its users take any exception for a forged value.</summary>
internal sealed class GuardedProtector(IDataProtectionProvider inner) : IPersistedDataProtector
{
    public IDataProtector CreateProtector(string purpose) => new GuardedProtector(inner.CreateProtector(purpose));

    public byte[] Protect(byte[] plaintext) => Guard(() => ((IDataProtector)inner).Protect(plaintext));

    public byte[] Unprotect(byte[] protectedData) => Guard(() => ((IDataProtector)inner).Unprotect(protectedData));

    public byte[] DangerousUnprotect(byte[] protectedData, bool ignoreRevocationErrors, out bool requiresMigration, out bool wasRevoked)
    {
        (byte[] data, requiresMigration, wasRevoked) = Guard(() =>
        {
            byte[] plain = ((IPersistedDataProtector)inner).DangerousUnprotect(protectedData, ignoreRevocationErrors, out bool old, out bool revoked);
            return (plain, old, revoked);
        });
        return data;
    }

    private static T Guard<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (CryptographicException error) when (CauseOf(error) is { } cause)
        {
            KeylessRequest.Current?.Fail(cause);
            throw;
        }
    }

    private static DikeException? CauseOf(Exception? error) => error is null ? null : error as DikeException ?? CauseOf(error.InnerException);
}
