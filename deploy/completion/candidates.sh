# shellcheck shell=bash
# Shared by bash and zsh. deploy/package puts the generated function _onlink_table before this text.

_onlink_hosts() { onlink status 2>/dev/null | awk '$1 == "peer" { print $2 }'; }
_onlink_gone() { onlink status 2>/dev/null | grep -o "onlink forget [^']*" | cut -d' ' -f3- | tr ' ' '\n'; }

# _onlink_candidates WORD...: prints a line for each candidate for the last word, or for its part after "=". ":files" means file names.
_onlink_candidates() {
  local name=onlink previous='' key
  while (($# > 1)); do
    if _onlink_table "$name $1 -" >/dev/null; then name="$name $1"; fi
    previous=$1
    shift
  done
  key=${1%%=*}
  case $1 in
    *=*) _onlink_table "--${key#--}" ;;
    -*) _onlink_table "$name -" ;;
    *) { [[ $previous == -* ]] && _onlink_table "$previous"; } || _onlink_table "$name" ;;
  esac
}
