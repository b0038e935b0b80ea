#!/usr/bin/env bash
# Brings PublicAPI.Unshipped.txt of each project in line with the code. The compiler reports the lines to add (RS0016) and to remove (RS0017).
# PublicAPI.Shipped.txt holds the last release and does not change. A line of it that the code lacks is marked as removed, which a review must justify.
set -euo pipefail
cd "$(dirname "$0")"
export LC_ALL=C

build="$(dotnet build .. --nologo -v q -p:RunAnalyzers=true -p:StrictBuild=false || true)"

# Prints the symbols of one project's warnings with the given number.
symbols() { sed -n "s/.*$1: Symbol '\(.*\)' is \(not \)\?part of the declared.*[/\\]$2\.csproj\]$/\1/p" <<<"$build" | sort -u; }

for file in */PublicAPI.Unshipped.txt; do
  project="$(dirname "$file")"
  gone="$(symbols RS0017 "$project")"
  removed="$(sort "$project/PublicAPI.Shipped.txt" | comm -12 - <(echo "$gone") | sed '/./s/^/*REMOVED*/')"
  { head -n 1 "$file"; { tail -n +2 "$file"; symbols RS0016 "$project"; echo "$removed"; } | sort -u | comm -23 - <(echo "$gone") | sed '/^$/d'; } >"$file.new"
  mv "$file.new" "$file"
done
git diff --stat -- '*/PublicAPI.Unshipped.txt'
