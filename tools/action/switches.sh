#!/bin/bash
# Refuses a value of action.yml's switches that is neither true nor false: it would silently drop a check.
set -euo pipefail
for input in "check=$CHECK" "stress=$STRESS" "verify=$VERIFY" "quick=$QUICK" "repository=$REPOSITORY"; do
  case ${input#*=} in
    true | false | '') ;;
    *)
      echo "error: the input \"${input%%=*}\" must be true or false" >&2
      exit 2
      ;;
  esac
done
