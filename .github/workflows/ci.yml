name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

# A new push to a pull request cancels its earlier run. Each commit on main has a group of its own.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash # also on Windows, where it is Git Bash

jobs:
  step:
    name: ${{ matrix.step }} (Linux, Java 17)
    # The scripts use Chromium, PostgreSQL, Python, Node.js and conda of the runner's image.
    runs-on: ubuntu-24.04
    timeout-minutes: 55
    strategy:
      fail-fast: false
      matrix:
        # The steps of ".ci/run all". The step "applications" runs "release" first.
        step: [lint, verify, medium, long, browser, postgres, eureka, disks, kubernetes, distribution, compatibility, applications, deployment, containers, examples, site]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          fetch-depth: ${{ matrix.step == 'compatibility' && '0' || '1' }} # that step builds a release from the history
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - uses: actions/setup-go@v6
        if: matrix.step == 'postgres'
        with:
          go-version: stable
          cache-dependency-path: extensions/corrosion-postgres/clients/go/go.sum
      - run: .ci/run ${{ matrix.step }}
        timeout-minutes: 45 # before the job's limit, so that the reports are still uploaded
      - name: Upload test reports
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.step }}
          path: |
            **/target/surefire-reports/
            **/target/failsafe-reports/
            **/target/*.log
            target/kubernetes/*.log
            target/disks/*.log
            target/deployment/runs/*/log
            target/containers/runs/*/*.log
            target/compatibility/
            **/target/*.png
          retention-days: 14

  platform:
    name: Short and medium tests (${{ matrix.os }}, Java ${{ matrix.java }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: macos-15, java: 17 }
          - { os: windows-2025, java: 17 }
          - { os: ubuntu-24.04-arm, java: 17 }
          - { os: ubuntu-24.04, java: 25 }
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: ./mvnw -B verify
        timeout-minutes: 15
      - run: ./mvnw -B verify -Pmedium
        timeout-minutes: 20
      - name: Upload test reports
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.os }}-java-${{ matrix.java }}
          path: '**/target/surefire-reports/'
          retention-days: 14
