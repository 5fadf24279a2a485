# Builds the files of a release, and tries each wheel. A pushed tag then publishes them here; a run by hand publishes nothing.
# It uploads nothing to a package index, where the name asaman belongs to another program. See contributing/releasing.md.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions: {}
cache-mode: none
jobs:
  # The sdist, the portable wheel, and the wheel for x86-64 Linux, all reproducible.
  package:
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    outputs:
      hashes: ${{ steps.hashes.outputs.hashes }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
        with:
          persist-credentials: false
      # Builds in the sandbox see only a JDK below /usr, such as the runner's own.
      - run: echo "JAVA_HOME=$JAVA_HOME_25_X64" >> "$GITHUB_ENV"
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: ./package
      - name: Build the portable wheel that the commit pins
        if: github.event_name == 'push'
        run: tools/release check "$GITHUB_REF_NAME" --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      # A later job could replace an artifact, but not this output.
      - id: hashes
        run: cd dist && echo "hashes=$(sha256sum asaman-*.whl asaman-*.tar.gz | paste -sd ,)" >> "$GITHUB_OUTPUT"
      - name: Install each wheel and use it
        run: |
          for wheel in dist/asaman-*-any.whl dist/asaman-*linux*.whl; do
            python3 -m venv --clear "$RUNNER_TEMP/try"
            "$RUNNER_TEMP/try/bin/pip" install --require-hashes -r tools/pins/uv.txt
            "$RUNNER_TEMP/try/bin/pip" install --no-deps "$wheel"
            "$RUNNER_TEMP/try/bin/asaman" verify --quick six==1.16.0
          done
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
        with:
          name: dist
          overwrite: true
          path: dist/

  # The sdist has all libraries, so these need a JDK and no Maven.
  wheel:
    needs: package
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04-arm, macos-15, macos-15-intel, windows-2025]
    runs-on: ${{ matrix.runner }}
    defaults:
      run:
        shell: bash
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
        with:
          sparse-checkout: |
            tools/package.txt
            tools/pins/uv.txt
          sparse-checkout-cone-mode: false
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c  # v8.0.1
        with:
          name: dist
          path: dist/
      - uses: actions/setup-java@dded0888837ed1f317902acf8a20df0ad188d165  # v5.0.0
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c  # v6.0.0
        with:
          python-version: "3.15"
      - run: python -m pip install --require-hashes -r tools/package.txt
      - run: python -m pip wheel --no-deps --no-build-isolation --wheel-dir wheels dist/*.tar.gz
      - name: Install the wheel and use it
        run: |
          if [ -n "$(find wheels -name '*-any.whl')" ]; then
            echo 'error: jlink does not work in this JDK, so the wheel has no Java' >&2
            exit 1
          fi
          python -m pip install --require-hashes -r tools/pins/uv.txt
          python -m pip install --no-deps wheels/*.whl
          asaman canonicalize wheels/*.whl
          asaman verify --quick six==1.16.0
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
        with:
          name: wheel-${{ matrix.runner }}
          overwrite: true
          path: wheels/

  publish:
    needs: [package, wheel]
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c  # v8.0.1
        with:
          merge-multiple: true
          path: ${{ runner.temp }}/dist
      - name: Publish the wheels, the sdist and their hashes
        run: |
          tools/release notes "$GITHUB_REF_NAME" > "$RUNNER_TEMP/notes.md"
          cd "$RUNNER_TEMP/dist"
          tr , '\n' <<< "$HASHES" | sha256sum --check --strict
          sha256sum asaman-*.whl asaman-*.tar.gz > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --verify-tag \
            --title "asaman ${GITHUB_REF_NAME#v}" --notes-file ../notes.md asaman-*.whl asaman-*.tar.gz SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          HASHES: ${{ needs.package.outputs.hashes }}
