namespace Membership.Harness;

/// <summary>Runs a proxy with its block from the manual's page <c>embed/proxies.md</c>.</summary>
public static class ManualProxy
{
    /// <summary>Starts the proxy.</summary>
    /// <param name="program"><c>nginx</c> or <c>caddy</c>.</param>
    /// <param name="page">The path of the page.</param>
    /// <param name="folder">Has the certificates that the block names, and receives the files of the proxy.</param>
    /// <param name="place">Replaces names and addresses in the block.</param>
    /// <param name="address">The address at which the proxy listens.</param>
    /// <param name="launcher">A command that runs the proxy, such as <c>setsid</c>.</param>
    public static ChildProcess Start(string program, string page, string folder, Func<string, string> place, string address, params string[] launcher)
    {
        var isNginx = program == "nginx";
        var block = File.ReadAllText(page).ReplaceLineEndings("\n").Split(isNginx ? "```nginx\n" : "```caddyfile\n")[1].Split("```")[0];
        block = place(block).Replace("/etc/vpn", folder, StringComparison.Ordinal);
        var file = Path.Combine(folder, isNginx ? "nginx.conf" : "Caddyfile");
        File.WriteAllText(file, isNginx ? AroundNginx(block, address) : $"{{\nadmin off\nauto_https off\ndefault_bind {address}\n}}\n{block}");
        string[] command = isNginx ? [program, "-e", "stderr", "-p", folder, "-c", file] : [program, "run", "--config", file];
        var folders = new Dictionary<string, string> { ["XDG_DATA_HOME"] = folder, ["XDG_CONFIG_HOME"] = folder };
        return ChildProcess.Start([.. launcher, .. command], folders, Path.Combine(folder, "proxy.log"));
    }

    private static string AroundNginx(string block, string address) => $$"""
        daemon off; master_process off; pid nginx.pid; error_log stderr warn;
        events { worker_connections 16000; multi_accept on; }
        http {
        access_log off; client_body_temp_path t1; proxy_temp_path t2; fastcgi_temp_path t3; uwsgi_temp_path t4; scgi_temp_path t5;
        {{block.Replace("listen ", $"listen {address}:", StringComparison.Ordinal)}}
        }
        """;
}
