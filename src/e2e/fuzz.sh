#!/bin/sh
# Gives the readers of files, pages and answers inputs that a fuzzer makes up, two readers at a time. Python reads the same, where it can.
# Usage: fuzz.sh [SECONDS [READER...]]; the readers are those of src/test/java/org/asaman/fuzz/Reader.java, by default all.
# Without arguments each day another sixth of them, for a few seconds.
#
# What a reader did not survive is kept in src/test/fuzz/READER: FuzzTest reads it from then on. Earlier runs left inputs that reach all
# parts of the readers; after a long one, keep the new ones too:
#   tar czf src/test/fuzz/corpus.tar.gz -C target/fuzz/corpus .
set -eu
cd "$(dirname -- "$0")/../.."
./asaman --version > /dev/null
java_home=$(sed -n 3p .tools/current)
jazzer=0.30.0
made=$PWD/target/fuzz

if [ "${1-}" = --one ]; then
  seconds=$2 reader=$3
  rm -rf "$made/$reader/crashes"
  mkdir -p "$made/corpus/$reader" "$made/$reader/crashes" "src/test/fuzz/$reader"
  log=$made/$reader/log
  [ "$reader" != ELF ] \
    || "$java_home/bin/java" -cp "$(cat "$made/classpath")" org.asaman.proof.compare.ElfSeeds "$made/ELF/seeds" "$made/corpus/ELF"
  "$java_home/bin/java" -da:org.tomlj... -Xmx1500m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+EnableDynamicAgentLoading --enable-native-access=ALL-UNNAMED \
    --sun-misc-unsafe-memory-access=allow "-Dreader=$reader" -cp "$(cat "$made/classpath")" \
    com.code_intelligence.jazzer.Jazzer --target_class=org.asaman.fuzz.Target \
    --disabled_hooks=com.code_intelligence.jazzer.sanitizers.ServerSideRequestForgery:com.code_intelligence.jazzer.sanitizers.UnsafeSanitizer \
    '--instrumentation_includes=org.asaman.**' '--custom_hook_includes=org.asaman.**' --keep_going=10 "--reproducer_path=$made/$reader" \
    "-max_total_time=$seconds" -timeout=60 -report_slow_units=1000 -rss_limit_mb=3000 -max_len=20000 "-artifact_prefix=$made/$reader/crashes/" \
    "$made/corpus/$reader" "src/test/fuzz/$reader" > "$log" 2>&1 || :
  runs=$(sed -n 's/^Done \([0-9]*\) runs.*/\1/p' "$log")
  found=$(find "$made/$reader/crashes" -type f | wc -l)
  if [ "$found" = 0 ] && [ -n "$runs" ]; then
    echo "ok fuzz: $reader: $runs inputs in $seconds s"
  else
    cp "$made/$reader/crashes/"* "src/test/fuzz/$reader" 2> /dev/null || :
    echo "not ok fuzz: $reader: $found inputs were neither read nor refused; see $log"
  fi
  exit
fi

all=$(sed -n 's/^  \([A-Z_]*\)(.*/\1/p' src/test/java/org/asaman/fuzz/Reader.java)
[ $# != 0 ] || set -- 5 $(echo "$all" | awk -v day="$(($(date +%s) / 86400))" 'NR % 6 == day % 6')
seconds=$1
shift
[ $# != 0 ] || set -- $all
if [ ! -d "$made/corpus" ]; then
  mkdir -p "$made/corpus"
  tar xzf src/test/fuzz/corpus.tar.gz -C "$made/corpus"
fi
maven() {
  tools/mvn -q -B -ntp -Dstyle.color=never "$@" > "$made/build.log" 2>&1 || { cat "$made/build.log"; exit 1; }
}
maven test-compile dependency:build-classpath "-Dmdep.outputFile=$made/libraries"
for jar in jazzer jazzer-api; do
  [ -f "$made/$jar-$jazzer.jar" ] \
    || maven dependency:copy "-Dartifact=com.code-intelligence:$jar:$jazzer" "-DoutputDirectory=$made"
done
echo "$made/jazzer-$jazzer.jar:$made/jazzer-api-$jazzer.jar:$PWD/target/test-classes:$PWD/target/classes:$(cat "$made/libraries")" > "$made/classpath"
printf '%s\n' "$@" | xargs -P 2 -I READER "src/e2e/${0##*/}" --one "$seconds" READER
