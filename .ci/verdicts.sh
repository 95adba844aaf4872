# shellcheck shell=bash disable=SC2154 # .ci/system sets $directory, $commit and $all
# The verdicts of .ci/system. They are kept in $directory/verdicts.tsv, which has one row per check and is all that another
# machine needs to continue a run. A verdict is pending, unfinished, passed, failed or skipped. The seconds of a check that
# was interrupted are the sum of its parts. Its failures and interruptions are counted, so that a later pass hides neither
# a race nor a hang.

readonly VERDICTS_HEADER=$'check\tcommit\tverdict\tseconds\tfailures\tinterruptions' CHECK_NAME='[a-z0-9][a-z0-9.-]*'
declare -A verdict seconds failures interruptions

load_verdicts() {
  local file=$directory/verdicts.tsv line
  local number=$'\t(0|[1-9][0-9]*)'
  local row="^($CHECK_NAME)"$'\t([0-9a-f]{40,})\t(pending|unfinished|passed|failed|skipped)'"$number$number$number\$"
  if [ ! -f "$file" ]; then
    [ -z "$(ls -A "$directory")" ] || refuse "$directory is not empty and has no verdicts.tsv; choose another --directory"
    echo "$VERDICTS_HEADER" >"$file"
  fi
  while IFS= read -r line || [ -n "$line" ]; do
    line=${line#$'\xef\xbb\xbf'} line=${line%$'\r'}
    if [ -z "$line" ] || [ "$line" = "$VERDICTS_HEADER" ]; then continue; fi
    [[ $line =~ $row ]] || refuse "$file has a line that is not a verdict: $line"
    set -- "${BASH_REMATCH[@]:1}"
    [ "$2" = "$commit" ] || refuse "$file has the verdicts of commit ${2:0:10}, not of ${commit:0:10}." \
      "Continue that run with --commit ${2:0:10}. To start a new run, choose another --directory, or delete this one."
    verdict[$1]=$3 seconds[$1]=$4 failures[$1]=$5 interruptions[$1]=$6
  done <"$file"
}

# Replaces the file atomically, so that a kill or a power cut leaves either version.
write_verdicts() {
  local file=$directory/verdicts.tsv name
  {
    echo "$VERDICTS_HEADER"
    for name in "${all[@]}"; do
      printf '%s\t%s\t%s\t%d\t%d\t%d\n' "$name" "$commit" "${verdict[$name]}" "${seconds[$name]}" "${failures[$name]}" \
        "${interruptions[$name]}"
    done
  } >"$file.new"
  sync "$file.new"
  mv "$file.new" "$file"
}

add_pending_verdicts() {
  local name
  for name in "${all[@]}"; do
    if [ -z "${verdict[$name]:-}" ]; then verdict[$name]=pending seconds[$name]=0 failures[$name]=0 interruptions[$name]=0; fi
  done
  write_verdicts
}

save_verdict() { # NAME VERDICT SECONDS
  verdict[$1]=$2 seconds[$1]=$3
  if [ "$2" = failed ]; then failures[$1]=$((failures[$1] + 1)); fi
  write_verdicts
}

# Fails unless all the named checks have passed.
print_verdicts() { # NAME...
  local name result status=0
  for name in "$@"; do
    result=${verdict[$name]}
    if [ "$result" != passed ]; then result=${result^^} status=1; fi
    if [ "$result" != FAILED ] && [ "${failures[$name]}" != 0 ]; then result+="; earlier failures: ${failures[$name]}"; fi
    if [ "${interruptions[$name]}" != 0 ]; then result+="; interruptions: ${interruptions[$name]}"; fi
    printf '%-15s%6d s  %s\n' "$name" "${seconds[$name]}" "$result"
  done
  return "$status"
}
