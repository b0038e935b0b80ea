- name: Manual
  href: src/docs/
  homepage: src/docs/README.md
- name: API
  href: api/
  homepage: api/index.md
- name: Changelog
  href: CHANGELOG.md
