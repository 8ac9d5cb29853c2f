# zsh press_tab.zsh bash|zsh LINE..: types each line and Tab into an interactive shell, and prints the completed line.
zmodload zsh/zpty
case $1 in
  bash) zpty terminal bash --norc -i
        setup='. /usr/share/bash-completion/bash_completion' ;;
  zsh)  zpty terminal zsh -f -i
        setup='fpath=(${XDG_DATA_DIRS%%:*}/zsh/site-functions $fpath); autoload -U compinit; compinit -u -D' ;;
esac
await_prompt() { zpty -r terminal shown '*ready> ' }
zpty -w terminal "$setup; PS1='rea''dy> '"   # Not `ready`: the terminal echoes this.
await_prompt
for line in "${@:2}"; do
  zpty -w -n terminal "$line"$'\t\x01echo \x05 >>lines\n'   # Ctrl+A and Ctrl+E move to the beginning and the end of the line.
  await_prompt
done
cat lines
