# shellcheck shell=bash
# What deploy/test prints in place of Maven's output. To be sourced after lib.sh.

# Reads Maven's output. Prints each phase, each failed test class, and the number of tests at most every 20 seconds.
show_progress() {
  local line phase count=0 printed=$SECONDS
  while IFS= read -r line; do
    if [[ $line =~ ^\[INFO\]\ ---\ .*:([a-zA-Z-]+)\ \(.*\ @\ onlink-agent ]]; then
      case ${BASH_REMATCH[1]} in
        compile) phase='compiling the agent' ;;
        testCompile) phase='compiling the tests' ;;
        test) phase='unit tests' ;;
        jar) phase='packaging' ;;
        integration-test) phase='tests of the packaged agent' ;;
        *) continue ;;
      esac
      progress "$phase"
      count=0 printed=$SECONDS
    elif [[ $line =~ ^\[[A-Z]+\]\ Tests\ run:\ ([0-9]+),.*\ in\ (.*) ]]; then
      count=$((count + BASH_REMATCH[1]))
      [[ $line != *'<<<'* ]] || progress "  failed: ${BASH_REMATCH[2]}"
      if ((SECONDS - printed >= 20)); then
        progress "  $count tests have run"
        printed=$SECONDS
      fi
    elif [[ $line =~ ^\[[A-Z]+\]\ Tests\ run: ]]; then
      say "$line"
    fi
  done
}

progress() { printf '%4d s  %s\n' "$SECONDS" "$1"; }

# reports SINCE NAME ACTION...: runs find on the reports with that name that are newer than the file SINCE.
reports() { find agent -path "agent/target/*-reports/$2" -newer "$1" "${@:3}"; }

# count_tests SINCE ATTRIBUTE: adds up the attribute of the <testsuite> elements of all reports.
count_tests() {
  reports "$1" 'TEST-*.xml' -exec sed -n '/<testsuite /p' {} + |
    { grep -oE "[[:space:]]$2=\"[0-9]+\"" || true; } | tr -dc '0-9\n' | awk '{ n += $1 } END { print n + 0 }'
}

# show_failures SINCE LOG: for each failed test class, the end of its output and its failures; then the names of the failed tests.
# If no test has failed, it prints the errors in Maven's LOG.
show_failures() {
  local report output files=() mark='<<< (FAILURE|ERROR)!$'
  mapfile -t files < <(reports "$1" '*.txt' ! -name '*-output.txt' -exec grep -lE "$mark" {} + | sort)
  if ((!${#files[@]})); then
    say
    grep -aE -A 2 -m 60 '^\[(ERROR|WARNING)\] .' "$2" || tail -n 40 "$2"
    return
  fi
  for report in "${files[@]}"; do
    say
    output=${report%.txt}-output.txt
    if [[ -s $output && $output -nt $1 ]]; then tail -v -n 60 "$output"; fi
    say "==> $report <=="
    grep -avE '^\s+at (java\.base/|org\.)' "$report"
  done
  say "Failed tests:"
  # Each name is followed by the start of its message.
  awk -v mark=" -- Time elapsed.* $mark" '
    function show() { if (name) print "  " name ":" substr(message, 1, 600); name = message = "" }
    sub(mark, "") { show(); name = $0; next }
    /^\tat / { show() }
    name { $1 = $1; message = message " " $0 }
    END { show() }' "${files[@]}"
}
