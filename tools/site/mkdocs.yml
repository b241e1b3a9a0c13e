# Settings of Zensical (MIT), which generates the site. pages.py adds the navigation from docs/README.md.
site_name: Corrosion for Spring
docs_dir: pages
site_dir: html
theme:
  font: false # would be loaded from another host
  features: [content.code.copy, navigation.footer, navigation.sections, navigation.tabs, search.highlight]
  palette:
    - { media: '(prefers-color-scheme: light)', scheme: default }
    - { media: '(prefers-color-scheme: dark)', scheme: slate }
# Mermaid (MIT) draws the diagrams. Without this copy, the theme would load it from another host.
extra_javascript: [mermaid.min.js]
markdown_extensions:
  - tables
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } } # the anchors of GitHub
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - { name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format '' }
