using Membership.BadDay;
using Membership.BadDay.Embedded;

if (args is ["embedded", .. var settings]) return await Soak.RunAsync(SoakSettings.Parse(settings));

if (args is not [var application, var fleet, var time, var proxy, var page]
    || !int.TryParse(fleet, out var machines) || !int.TryParse(time, out var seconds))
{
    Console.Error.WriteLine("Use tests/Scripts/bad-day.sh.");
    return 2;
}

await using var site = new Site(application, proxy, page);
var faults = await new Day(site, machines, TimeSpan.FromSeconds(seconds)).RunAsync();
foreach (var fault in faults.Take(20)) Console.WriteLine($"FAULT: {fault}");
Console.WriteLine(faults.Count == 0 ? $"{machines} machines came through the day, and none lost a rightful peer." : $"{faults.Count} faults.");
return faults.Count == 0 ? 0 : 1;
