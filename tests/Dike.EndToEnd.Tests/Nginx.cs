using System.Diagnostics;

namespace Dike.EndToEnd.Tests;

/// <summary>A reverse proxy with nginx's default settings, apart from where it keeps its files. Skips the test without nginx.</summary>
internal sealed class Nginx : IDisposable
{
    private readonly DirectoryInfo _folder;
    private readonly Process _process;

    public Nginx(Uri listen, Uri target)
    {
        string? path = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Append("/usr/sbin")
            .Select(folder => Path.Combine(folder, "nginx")).FirstOrDefault(File.Exists);
        Assert.SkipWhen(path is null, "Needs nginx on PATH.");
        _folder = Directory.CreateTempSubdirectory("dike-nginx-");
        File.WriteAllText(Path.Combine(_folder.FullName, "nginx.conf"), $$"""
            daemon off; master_process off; pid nginx.pid;
            events { }
            http {
                access_log off;
                client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
                server { listen {{listen.Authority}}; location / { proxy_pass http://{{target.Authority}}; } }
            }
            """);
        _process = Process.Start(path, ["-p", _folder.FullName, "-c", "nginx.conf", "-e", "error.log"]);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _folder.Delete(recursive: true);
    }
}
