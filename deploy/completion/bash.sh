# shellcheck shell=bash
# Bash splits a word at "=" and ":", and replaces only the last part, which is $2.
_onlink() {
  local words typed key='' candidate
  # The dot keeps an empty last word.
  read -ra words <<<"${COMP_LINE:0:COMP_POINT}."
  typed=${words[-1]%.}
  [[ $typed != *=* ]] || key=${typed%%=*}=
  COMPREPLY=()
  while read -r candidate; do
    if [[ $candidate == :files ]]; then
      compopt -o default
    elif [[ $key$candidate == "$typed"* ]]; then
      candidate=$key$candidate
      COMPREPLY+=("${candidate#"${typed%"$2"}"}")
    fi
  done < <(_onlink_candidates "${words[@]:1:${#words[@]}-2}" "$typed")
  [[ ${COMPREPLY[0]:-} != *= ]] || compopt -o nospace
}
complete -F _onlink onlink
