name: Lab
on:
  workflow_call:
    inputs:
      name:
        description: names the cache and the logs of this job
        type: string
        required: true
      command:
        type: string
        required: true
permissions:
  contents: read

jobs:
  lab:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      # Debian 12 with git, curl and bzip2. The lab builds earlier releases from the history.
      image: buildpack-deps:bookworm
      options: --privileged --init --tmpfs /dev/shm:exec
    env:
      # The runner's kernel changes without notice.
      LAB_KERNEL: uml
      XDG_CACHE_HOME: /var/cache/lab
      MAVEN_OPTS: -Dmaven.repo.local=/var/cache/lab/maven
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      # The checkout belongs to the runner's user.
      - run: git config --global --add safe.directory '*'
      # The cache lasts for a month at most, so that the lab gets new kernels and tools.
      - id: month
        run: date +value=%Y-%m >>"$GITHUB_OUTPUT"
      - uses: actions/cache@v5
        with:
          path: ${{ env.XDG_CACHE_HOME }}
          key: ${{ inputs.name }}-${{ steps.month.outputs.value }}-${{ hashFiles('**/pom.xml', 'lab/lib/kernel-options', 'lab/lib/releases.sh') }}
          # A tag has no cache of its own, and takes the kernel from the default branch.
          restore-keys: |
            ${{ inputs.name }}-${{ steps.month.outputs.value }}-
            commit-1-${{ steps.month.outputs.value }}-
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # For the row second-jdk. The build keeps Debian's JDK.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: |
          mkdir -p /usr/lib/jvm && ln -s "$JAVA_HOME" /usr/lib/jvm/second
          PATH=${PATH//$JAVA_HOME\/bin:/} && unset JAVA_HOME
          ${{ inputs.command }}
        shell: bash
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs-${{ github.run_attempt }}-${{ inputs.name }}
          path: |
            target/**/*.log
            target/lab/*/*.txt
