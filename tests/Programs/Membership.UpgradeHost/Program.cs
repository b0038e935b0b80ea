using Membership.UpgradeHost;

if (args is ["agents", var folder, .. var hosts]) return await Agent.RunAllAsync(folder, [.. hosts.Select(host => new Uri(host))]);
return await MachineHost.RunAsync(args);
