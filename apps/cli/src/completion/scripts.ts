/** The output line with which `ottla completion words` asks the shell to complete a file path. */
export const FILES = ':files'

/**
 * The completion script for each shell. A script passes the words up to the cursor to `ottla completion words`, which
 * prints `candidate<TAB>description`.
 */
export const completionScripts: Readonly<Record<string, string>> = {
  bash: `_ottla() {
  local line words word cut
  COMPREPLY=()
  # COMP_WORDS splits host:port at the colon.
  line=\${COMP_LINE:0:COMP_POINT}
  read -a words <<< "$line"
  [[ $line == *[^\\\\][[:space:]] ]] && words+=('')
  word=\${words[\${#words[@]}-1]}
  # Bash replaces only what follows the last : or =.
  cut=\${word%"\${word##*[:=]}"}
  while IFS= read -r line; do
    if [[ $line == ${FILES} ]]; then
      compopt -o default 2>/dev/null
    else
      line=\${line%%$'\\t'*}
      printf -v line %q "\${line#"$cut"}"
      COMPREPLY+=("$line")
    fi
  done < <(command ottla completion words -- "\${words[@]:1}" 2>/dev/null)
}
complete -F _ottla ottla
`,
  zsh: `#compdef ottla
_ottla() {
  local line
  local -a candidates
  for line in \${(f)"$(command ottla completion words -- "\${(@Q)words[2,CURRENT]}" 2>/dev/null)"}; do
    if [[ $line == ${FILES} ]]; then
      compset -P '--*='
      _files
      return
    fi
    candidates+=("\${\${\${line//\\\\/\\\\\\\\}//:/\\\\:}/$'\\t'/:}")
  done
  _describe ottla candidates
}
if [[ $funcstack[1] == _ottla ]]; then _ottla "$@"; else compdef _ottla ottla; fi
`,
  fish: `function __ottla_complete
    set -l current (commandline -ct)
    set -l words (commandline -opc) "$current"
    set -l lines (command ottla completion words -- $words[2..] 2>/dev/null)
    if test "$lines[1]" = ${FILES}
        __fish_complete_path "$current"
    else
        string join \\n -- $lines
    end
end
complete -c ottla -f -a '(__ottla_complete)'
`,
}
