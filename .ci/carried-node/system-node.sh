#!/bin/sh
# Stands in Node's place in the wheel and the jar for musl, for which Node's project has no official release.
# The build fills in the oldest version.
major=MAJOR minor=MINOR

refuse() {
  echo "on musl, actorlog needs Node $major.$minor or later on the PATH, and $1" >&2
  exit 1
}

command -v node >/dev/null || refuse 'there is none'
version=$(node --version) || refuse 'the one there does not start'
IFS=. read -r its_major its_minor _ <<END
${version#v}
END
[ "$its_major" -gt $major ] || { [ "$its_major" -eq $major ] && [ "$its_minor" -ge $minor ]; } ||
  refuse "this is $version"
exec node "$@"
