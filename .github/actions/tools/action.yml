name: Tools
description: Sets up the JDKs and Maven's cache in a Debian container, after the checkout.
runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory "$PWD"
      shell: bash
    # Pulsar 5.0 needs the JDK 21, which Debian 12 does not have. The last one runs Maven.
    - uses: actions/setup-java@v4
      with:
        distribution: temurin
        java-version: |
          21
          17
    - run: mkdir -p /usr/lib/jvm && ln -s "$JAVA_HOME_21_X64" /usr/lib/jvm/temurin-21
      shell: bash
    - uses: actions/cache@v4
      with:
        # Java takes the home folder from the user's account, whereas ~ is /github/home in a container.
        path: /root/.m2/repository
        key: maven-${{ hashFiles('**/pom.xml') }}
        restore-keys: maven-
