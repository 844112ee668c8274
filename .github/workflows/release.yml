name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  lab:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    uses: ./.github/workflows/lab.yml
    with:
      name: release-${{ matrix.shard }}
      command: lab/all --shard ${{ matrix.shard }}/4 release

  release:
    needs: [test, lab]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
    container:
      # The Java of Debian 13 needs glibc 2.38. This image is Debian 12 with git, so that the agent knows its commit.
      image: buildpack-deps:bookworm-scm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: deploy/package --arch amd64,arm64 --max-glibc 2.34
        env:
          # The checkout belongs to the runner's user.
          GIT_CONFIG_COUNT: 1
          GIT_CONFIG_KEY_0: safe.directory
          GIT_CONFIG_VALUE_0: "*"
      - run: deploy/check-dist --without-kubernetes
      - run: deploy/publish "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
