#!/usr/bin/env bash
# Builds the manual and the API reference into artifacts/site, and fails on any warning. Further arguments go to docfx, such as --serve.
set -eu -o pipefail
cd "$(dirname "$0")/../.."

source=artifacts/site-source
rm -rf "$source" artifacts/site
mkdir -p "$source"/{api,assemblies,references}

for project in Server Pilot Testing.FsCheck; do
  dotnet build "src/Membership.$project" --nologo -v q -p:RunAnalyzers=false -p:CopyLocalLockFileAssemblies=true
  find "src/Membership.$project/bin/Debug/net11.0" -maxdepth 1 -name '*.dll' ! -iname 'membership*' -exec cp -t "$source/references" {} +
done
cp src/Membership/bin/Debug/net11.0/Membership.Private.MessagePack.dll "$source/references"
for package in Membership{,.Protocol,.Client,.Replication,.Registry,.Web,.Pilot,.Testing,.Testing.FsCheck}; do
  cp "src/$package/bin/Debug/net11.0/$package".{dll,xml} "$source/assemblies"
done

# The pages keep their places, so that their links work in the repository and on the site. Of the other files, the site gets those that a page links to.
find . -name '*.md' ! -path './artifacts/*' ! -path '*/node_modules/*' ! -path '*/bin/*' ! -path '*/obj/*' ! -path './src/site/*' | while read -r page; do
  cp --parents "$page" "$source"
  { grep -oP '\]\(\K[^):#]+(?=[)#])' "$page" || true; } | while read -r link; do
    target=$(realpath --relative-to=. "$(dirname "$page")/$link")
    [ ! -f "$target" ] || cp --parents "$target" "$source"
  done
done
cp -r src/site/{docfx.json,filter.yml,template,toc.yml} "$source"
cp src/site/api.md "$source/api/index.md"

# Each line has the old path of a page, and its new address.
while read -r old new; do
  mkdir -p "$source/$(dirname "$old")"
  printf -- '---\nredirect_url: %s\n---\n' "$(realpath -m --relative-to="$(dirname "$old")" "${new/.md/.html}")" >"$source/$old"
done < <(echo index.md README.md; cat src/site/redirects.txt)

# The manual's index is also its table of contents, and the index of the commands is a part of it.
sed -nE 's/^## (.*)/    - name: \1\n      items:/p; s/^\| \[`([a-z_]*)`\]\(([^)]*)\).*/      - name: \1\n        href: reference\/\2/p' \
  src/docs/reference/commands.md |
  sed '1i\    items:' >"$source/commands.toc"
sed -nE 's/^## (.*)/- name: \1\n  expanded: true\n  items:/p; s/^- \[([^]]*)\]\(([^)]*)\).*/  - name: "\1"\n    href: \2/p' src/docs/README.md |
  sed "\%href: reference/commands.md\$%r $source/commands.toc" >"$source/src/docs/toc.yml"

dotnet tool exec --yes docfx@2.81.0 -- "$source/docfx.json" --warningsAsErrors "$@"
