name: Test
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:
permissions:
  contents: read

jobs:
  # This job and the next one are the steps of .ci/run.
  suite:
    uses: ./.github/workflows/lab.yml
    with:
      name: suite
      command: deploy/package && deploy/test && .ci/lint

  commit:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2]
    uses: ./.github/workflows/lab.yml
    with:
      name: commit-${{ matrix.shard }}
      command: lab/all --shard ${{ matrix.shard }}/2 commit

  debian-13:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:13
      options: --init
    steps:
      - uses: actions/checkout@v5
      # As a newcomer runs them: in an ordinary container, on Debian's kernel, and without a cache.
      - run: deploy/demo
      - run: env -u CI deploy/test

  java:
    strategy:
      fail-fast: false
      matrix:
        java: [17, 21, 25]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: ./mvnw -B -ntp verify
