#!/bin/sh
# Collects what the wheel needs from Maven: the libraries, the generated sources and the list of libraries (CycloneDX).
# Usage: java-parts.sh FOLDER. Writes FOLDER/java, and prints the home of the JDK that it used.
set -eu
umask 022
home=$(CDPATH='' cd -P -- "$(dirname -- "$0")/.." && pwd -P)
stage=$1
. "$home/tools/java.sh"
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
export LC_ALL=C.UTF-8

die() {
  echo "asaman: $1" >&2
  exit 1
}

find_build_tools "${JAVA_HOME-}" || die "$missing_tools"
mkdir -p "$stage/java/sources" "$stage/source/src"
cp -R "$home/pom.xml" "$home/.mvn" "$stage/source"
cp -R "$home/src/main" "$stage/source/src"
(
  cd "$stage/source"
  JAVA_HOME=$java_home mvn -q -B -Dstyle.color=never -Dquick \
    generate-sources dependency:copy-dependencies@libraries dependency:unpack@picocli \
    org.cyclonedx:cyclonedx-maven-plugin:2.9.3:makeBom -DoutputFormat=json -DincludeBomSerialNumber=false -DincludeTestScope=false
) >&2 < /dev/null || die 'Maven failed (see above); check that it can reach its repository'
made=$stage/source/target
check_libraries "$made/lib" >&2 || die 'Maven got other libraries than tools/libraries.sha256 lists; remove them from ~/.m2 and try again'
rm "$made"/lib/picocli-*.jar
mv "$made/lib" "$stage/java/lib"
mv "$made/bom.json" "$stage/java/asaman.cdx.json"
mv "$made/picocli/picocli" "$made"/generated-sources/protobuf/* "$made/generated-sources/jte" "$stage/java/sources"
printf '%s\n' "$java_home"
