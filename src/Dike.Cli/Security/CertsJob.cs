using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dike.Node.Security;
using Dike.Security;
using Dike.Settings;

namespace Dike.Cli.Security;

/// <summary>Does what <c>certs</c> was asked for. Checks all names before it writes a file.</summary>
internal sealed class CertsJob(Terminal terminal, string directory, int days, ClusterSecret? secret)
{
    public const int AuthorityDays = 3650;

    private const string Authority = "ca";

    /// <exception cref="UsageException">A name is illegal or taken.</exception>
    public int Run(IReadOnlyList<(string Name, DikeRole Role)> holders)
    {
        RequireFreeNames([.. holders.Select(holder => holder.Name)]);
        DateTime now = DateTime.UtcNow;

        // The clocks of other machines may be behind.
        DateTime start = now.AddHours(-1);
        try
        {
            using X509Certificate2 authority = secret is null ? OpenAuthority(start, now.AddDays(AuthorityDays)) : ExportAuthorities(secret);
            DateTime end = new[] { now.AddDays(days), authority.NotAfter.ToUniversalTime() }.Min();
            foreach ((string name, DikeRole role) in holders)
            {
                using X509Certificate2 certificate = TrialCertificates.Issue(authority, name, role, start, end);
                Save(certificate, name);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            terminal.Error.WriteLine($"Certificates cannot be created in {SettingText.Quote(directory)}: {error.Message}");
            terminal.Error.WriteLine("Give a writable directory that is new, or that has the ca.crt and ca.key of an earlier run.");
            return ExitCode.Failed;
        }

        terminal.Output.WriteLine(secret is null
            ? "Give each process ca.crt and its own two files. Keep ca.key off the nodes: it can issue any role."
            : $"Give each caller {PathOf(Authority, "crt")}, and its own two files or a token. They work as long as the nodes have this secret.");
        return ExitCode.Done;
    }

    private void RequireFreeNames(string[] names)
    {
        if (names.Length == 0 && secret is null)
        {
            throw new UsageException("Name at least one holder, as in --nodes a,b,c --admins ops --clients shop.");
        }

        // Some file systems ignore case.
        var taken = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { Authority };
        foreach (string name in names)
        {
            if (name.Length is 0 or > 64 || !name.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.'))
            {
                throw new UsageException($"The name {SettingText.Quote(name)} is illegal: give 1 to 64 letters, digits, '-', '_' or '.'.");
            }

            if (!taken.Add(name) || HasFiles(name))
            {
                throw new UsageException($"The name '{name}' is taken. Choose another, or to renew a certificate move its two files away first.");
            }
        }
    }

    private X509Certificate2 OpenAuthority(DateTime start, DateTime end)
    {
        if (HasFiles(Authority))
        {
            return X509Certificate2.CreateFromPemFile(PathOf(Authority, "crt"), PathOf(Authority, "key"));
        }

        Directory.CreateDirectory(directory);
        X509Certificate2 authority = TrialCertificates.CreateAuthority(start, end);
        Save(authority, Authority);
        return authority;
    }

    /// <summary>Writes the CAs of all listed secrets, so that a caller trusts the nodes throughout a rotation.</summary>
    private X509Certificate2 ExportAuthorities(ClusterSecret source)
    {
        string path = PathOf(Authority, "crt");
        if (!HasFiles(Authority))
        {
            Directory.CreateDirectory(directory);
            File.WriteAllText(path, source.Authorities.ExportCertificatePems() + "\n");
            return source.OpenAuthority();
        }

        X509Certificate2Collection written = [];
        written.ImportFromPemFile(path);
        if (!source.Authorities.All(own => written.Any(other => other.GetPublicKey().AsSpan().SequenceEqual(own.GetPublicKey()))))
        {
            throw new UsageException($"{SettingText.Quote(path)} is not from this secret. Give a new directory.");
        }

        return source.OpenAuthority();
    }

    private void Save(X509Certificate2 certificate, string name)
    {
        TrialCertificates.Save(certificate, directory, name);
        string expiry = certificate.NotAfter.ToUniversalTime().ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        terminal.Output.WriteLine($"{PathOf(name, "crt")}, {name}.key: {certificate.Subject}, valid until {expiry}");
    }

    private bool HasFiles(string name) => Path.Exists(PathOf(name, "crt")) || Path.Exists(PathOf(name, "key"));

    private string PathOf(string name, string extension) => Path.Combine(directory, $"{name}.{extension}");
}
