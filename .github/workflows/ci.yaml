name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        lane: [quick, analysis, simulations, integration, documents, clients]
    # .ci/run installs its linters with apt-get, so it runs as root on Debian. The init process reaps stopped nodes.
    container:
      image: debian:13
      options: --init
    env:
      LANG: C.UTF-8
      DEBIAN_FRONTEND: noninteractive
    steps:
      - name: Install the JDK and basic tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git iproute2 openjdk-25-jdk-headless openssl procps python3 unzip
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # Debian's Python and Node.js are too old for the clients.
      - uses: actions/setup-python@v5
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/cache@v4
        with:
          path: |
            /root/.m2
            ~/.cache
          key: ${{ matrix.lane }}-${{ hashFiles('**/pom.xml', '**/package-lock.json', '**/requirements.txt') }}
          restore-keys: ${{ matrix.lane }}-
      - run: .ci/run ${{ matrix.lane }}

  # Applications outside the checkout, from the text of the guides. The runner has Gradle.
  builds:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/system builds
