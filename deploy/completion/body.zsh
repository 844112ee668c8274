local -a candidates
candidates=(${(f)"$(_onlink_candidates "${(@)words[2,CURRENT]}")"})
compset -P 1 '*='
case $candidates[1] in
  :files) _files ;;
  *=) compadd -S '' -a candidates ;;
  *) compadd -a candidates ;;
esac
