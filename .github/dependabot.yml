version: 2
updates:
  # The projects in testing/applications and the Eureka server of the recordings have old versions on purpose, and are not listed.
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
    ignore:
      # A new line of Spring changes what is supported, so it comes with .ci/applications and the manual.
      - dependency-name: 'org.springframework*'
        update-types: [version-update:semver-major, version-update:semver-minor]
      # Later lines do not run on JDK 17.
      - dependency-name: 'com.google.errorprone:*'
        update-types: [version-update:semver-major, version-update:semver-minor]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
