# Types into an interactive shell: its setup, then each line with Tab and Enter. A line has run when the file has grown.
#
#   zsh type.zsh FILE SHELL SETUP LINE...
zmodload zsh/zpty zsh/zselect
file=$1 setup=$3
zpty -b shell ${=2}
shift 3

run() {
  local before=$(wc -l <$file) output
  zpty -w -n shell "$1"$'\r'
  until (($(wc -l <$file) > before)); do
    # A shell stops when its output is not read.
    while zpty -r -t shell output; do print -rn -- $output; done
    zselect -t 5
  done
}

run "$setup; actorlog ready"
for line in "$@"; do run "actorlog $line"$'\t'; done
zpty -d shell
