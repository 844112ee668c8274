name: Test
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:
permissions:
  contents: read

jobs:
  commit:
    uses: ./.github/workflows/lab.yml
    with:
      command: .ci/run

  debian-13:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:13
      options: --privileged --init --tmpfs /dev/shm:exec
    steps:
      - uses: actions/checkout@v5
      - run: deploy/demo
      - run: deploy/test
        env:
          # The runner's kernel changes without notice.
          LAB_KERNEL: uml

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
