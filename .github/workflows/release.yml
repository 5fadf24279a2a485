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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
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
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          sparse-checkout: |
            tools/package.txt
            tools/pins/uv.txt
          sparse-checkout-cone-mode: false
          persist-credentials: false
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with:
          name: dist
          path: dist/
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880  # v6.3.0
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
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
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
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
