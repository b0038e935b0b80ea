#!/usr/bin/env bash
# Builds a new project outside the checkout, once with the packages and once with a project reference. Both must reject an ignored outcome and a setting that
# the binding generator would drop, and must keep every configured value of a correct program. Usage: tests/Scripts/analyzers.sh FOLDER-OF-PACKAGES
set -eu -o pipefail

root=$(realpath "$(dirname "$0")/../..")
feed=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

write_program() {
  cat >Program.cs <<'EOF'
using Membership;
using Membership.Client;

var settings = new ConfigurationBuilder().AddCommandLine(args).Build();
var (key, network) = (settings.Get<NewJoinKey>()!, new NewNetwork { Name = "ops" });
settings.Bind(network);
Console.WriteLine($"{key.Expiry.Seconds} {key.Uses} {key.Tags[0]} {network.Creator} {network.JoinRule} {network.Enterprise}");
#if MISTAKES
await ((IMembership)null!).KickMemberAsync(new(1), new(2));
settings.Get<Guests>();

internal sealed class Guests { public Expiry Expiry { get; set; } }
#endif
EOF
}

try_with() {
  local errors
  mkdir "$work/$1"
  cd "$work/$1"
  write_program
  cat >App.csproj <<EOF
<Project Sdk="Microsoft.NET.Sdk.Web">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <EnableConfigurationBindingGenerator>true</EnableConfigurationBindingGenerator>
    <DefineConstants>\$(Mistakes)</DefineConstants>
    $3
  </PropertyGroup>
  <ItemGroup>$2</ItemGroup>
</Project>
EOF
  dotnet build --nologo -v q
  dotnet bin/Debug/net11.0/App.dll Expiry=7.00:00:00 Uses=3 Tags:0=guest Creator=5 JoinRule=Token Enterprise=false | diff - <(echo "604800 3 guest 5 Token False")
  errors=$(dotnet build --nologo -v q --no-restore -p:BuildProjectReferences=false -p:Mistakes=MISTAKES) && { echo "The mistakes compile with $1"; exit 1; }
  grep -o 'error [A-Z0-9]*' <<<"$errors" | sort -u | diff - <(printf 'error MEMB001\nerror MEMB002\n')
}

try_with projects "<ProjectReference Include=\"$root/src/Membership.Client/Membership.Client.csproj\" />" ""

# An empty cache cannot hold earlier packages with the same version.
version=$(dotnet msbuild "$root/src/Membership.Client" -getProperty:Version)
try_with packages "<PackageReference Include=\"Membership.Client\" Version=\"$version\" />" \
  "<RestoreAdditionalProjectSources>$feed</RestoreAdditionalProjectSources><RestorePackagesPath>$work/cache</RestorePackagesPath>"
