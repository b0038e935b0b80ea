#!/usr/bin/env bash
# Runs the sample Quickstart, and compares its output with Output.txt. Outside development it must refuse to start. Needs the packages of `dotnet pack`.
# Given a feed, it runs the program in a new project outside the checkout, as the README describes. Usage: tests/Scripts/quickstart.sh [FOLDER-OF-PACKAGES]
set -eu -o pipefail

sample=$(realpath "$(dirname "$0")/../../samples/Quickstart")
if [ $# != 0 ]; then
  feed=$(realpath "$1")
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  mkdir "$work/app"
  cd "$work/app"
  dotnet new web --no-restore --no-update-check
  cp -r "$sample"/{Program.cs,Output.txt,Properties,nuget.config} .

  # An empty cache cannot hold earlier packages with the same version.
  export NUGET_PACKAGES=$work/cache
  dotnet nuget update source packed --source "$feed" --configfile nuget.config
  dotnet add package Membership.Registry --no-restore --version "$(dotnet msbuild "$sample" -getProperty:Version)"
  sample=$PWD
fi

dotnet build "$sample" --nologo -v q
dotnet run --project "$sample" --no-build -v q -- --Logging:LogLevel:Default=None | diff "$sample/Output.txt" -
refusal=$(dotnet run --project "$sample" --no-build --no-launch-profile 2>&1) && exit 1
grep -q "works only in the environment Development" <<<"$refusal"
