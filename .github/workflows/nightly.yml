name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    name: Many seeds (Linux, Java 17)
    runs-on: ubuntu-24.04
    timeout-minutes: 200
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: .ci/nightly --no-transfer-progress # with an argument it runs only the tests; the other steps have a job each
        timeout-minutes: 190 # before the job's limit, so that the reports are still uploaded
      - name: Upload test reports
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-nightly
          path: '**/target/surefire-reports/'
          retention-days: 14

  seeds:
    name: Random seeds (Linux, Java 17)
    runs-on: ubuntu-24.04
    timeout-minutes: 170
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: .ci/seeds 120
        timeout-minutes: 160
      - name: Upload test reports
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-seeds
          path: |
            target/seeds/
            **/target/surefire-reports/
          retention-days: 14

  platforms:
    name: Step ${{ matrix.step }} (Linux, Java 17)
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        step: [musl, aarch64, windows, windows-launchers, macos, images]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last one is the default. The JVM for musl is made from the first.
          java-version: |
            25
            17
          cache: maven
      - run: .ci/${{ matrix.step }}

  release:
    name: Two builds of a release (Linux, Java 17)
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: .ci/release-twice 0.0.0-test
