name: Seeds

# A random search finds old faults as often as new ones, so it does not gate changes. Each run uses unused seeds.
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/system slow
      - run: ./chaos/run seeds $((1000000 + GITHUB_RUN_NUMBER * 1000))
