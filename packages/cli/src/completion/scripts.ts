// The scripts that make a shell ask `actorlog __complete` for the next word. Each passes the words so far as
// arguments, reads one candidate per line, and falls back to file names.

/** By the name of the shell. */
export const completionScripts: Readonly<Record<string, string>> = {
  bash: `_actorlog() {
  local word words
  # COMP_WORDS would split host:port and key=value.
  read -ra words <<<"\${COMP_LINE:0:COMP_POINT}"
  [[ \${COMP_LINE:COMP_POINT-1:1} == ' ' ]] && words+=('')
  COMPREPLY=()
  while IFS= read -r word; do
    COMPREPLY+=("$(printf %q "$word")")
  done < <(actorlog __complete -- "\${words[@]:1}" 2>/dev/null)
}
complete -o default -F _actorlog actorlog
`,
  zsh: `#compdef actorlog
_actorlog() {
  local -a found
  found=(\${(f)"$(actorlog __complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  if (( $#found )); then compadd -a found; else _files; fi
}
if [[ $funcstack[1] == _actorlog ]]; then
  # Loaded from a file in fpath, for the first Tab.
  _actorlog "$@"
else
  (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
  compdef _actorlog actorlog
fi
`,
  fish: `function __actorlog_complete
  set -l typed (commandline -ct | string collect -a)
  set -l found (actorlog __complete -- (commandline -opc)[2..] $typed 2>/dev/null)
  if set -q found[1]
    printf '%s\\n' $found
  else
    __fish_complete_path $typed
  end
end
complete -c actorlog -f -a '(__actorlog_complete)'
`,
}
