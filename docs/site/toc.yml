- name: Manual
  href: docs/
  homepage: docs/README.md
- name: API
  href: api/
  homepage: api/index.md
- name: Rules
  href: analyzers/rules/
- name: Changelog
  href: CHANGELOG.md
