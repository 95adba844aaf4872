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
    timeout-minutes: 90
    # .ci/run installs its linters with apt-get, so it runs as root on Debian. The init process reaps stopped nodes.
    container:
      image: debian:12
      options: --init
    env:
      LANG: C.UTF-8
      DEBIAN_FRONTEND: noninteractive
    steps:
      - name: Install the JDK and basic tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git iproute2 openjdk-17-jdk-headless openssl procps python3 unzip
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # Debian's Node.js is too old for the TypeScript client.
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - run: .ci/run
