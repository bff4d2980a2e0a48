// Bash judges the interpreter: each script has the same output and exit code in both.

import { spawnSync } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { ByteQuota } from '../containers/byte-quota.ts'
import { Changes } from '../containers/changes.ts'
import { ContainerFiles } from '../containers/files.ts'
import { runWords } from './interpreter.ts'
import { type Machine, newScope } from './process.ts'

const SCRIPTS = String.raw`
a='x  y'; printf '<%s>' $a "$a" b$a"c" '' $none "$none" a\ b "\$a \" \n"
a=1; export b=2; c=3 sh -c 'echo "$a|$b|$c"'; echo "$c"
export a=P://h:1,B://$(echo 1 2 | cut -d' ' -f1):2; echo $a
a=1; a+=2; (a=3); echo $a; unset a; echo @{a:-none} @{a-"b c"}
sh -c 'printf "%s," "$0" "$2" "$@"' name 'a b' c
false && echo a || echo b; ! true; echo $?
set -e; false || true; false && true; ! true; if false; then :; fi; echo a; false; echo b
set -euo pipefail; false | cat; echo b
a=$(exit 3); echo $?; exec echo last; echo never
for it in a 'b c'; do if [ "$it" = a ]; then echo 1; elif [ -n "$it" ]; then echo 2; fi; done
while [ ! -f flag ]; do touch flag; echo once; done
echo a > file; echo b >> file; cat < file; cat missing 2>/dev/null; echo $?
{ echo a >&2; } 2>&1; echo b &>/dev/null
echo 'a=5' > file; . ./file; cat <<< $a
a=1; cat <<END¶$a "b" \$a¶END¶cat <<'END'¶$a¶END
cat <<END¶a\\b \$c¶END
printf 'Ab\na|b\nc' | grep -i 'ab\|c'; echo 'a|b' | grep -c 'a|b'; echo ab | grep -qw a
echo ' 0: x:2384 y' | awk '{print $2}' | grep -E ':0*(2384)'
for it in 'NR>1' 'NR == 2' 'NR<=2' /c/; do printf '\na b\nc d e\n' | awk "$it"' {print $3, $1}'; done
printf 'a\nb\nc' > file; tail -n +2 file; cat file | tail -1; echo $(wc -l < file)
while true; do echo y; done | head -n 2
echo -n a; echo -e 'b\tc'; echo key=[name=a,password=b]
for it in 1 2 3; do [ $it -eq 1 ] && continue; echo $it; while :; do break; done; break; done
echo a & wait $!; echo b
(exit 3) & a=$!; true & wait $a; echo $?; wait $!; echo $?
printf '#!/bin/sh -e\nfalse\necho a' > own; chmod +x own; ./own
printf '#!/bin/bash -eE\nfalse\necho a' > own; ./own; echo $?; test -x own; echo $?; chmod 755 own; ./own
printf '#!/usr/bin/env -S bash -e -o pipefail\nfalse | cat\necho a' > own; chmod u+x own; ./own
set -Eeuo pipefail; IFS=$'\n\t'; a=$'x y\tz'; printf '<%s>' $a @{none:-b}; trap : TERM; echo c
mkdir d; test -e d; echo $?; mkdir d; echo $?; mkdir -p d/e/f; cd d/e; [ -d f ]; echo $?; [ -f f ]
test -e /tmp; echo $?; test -e ''; echo $?; touch a; test -s a
set -e; a=$(false; echo b); echo $a; set +e; false; echo c
export a=1; unset a; a=2; sh -c 'echo "<$a>"'
echo a > a; echo b | cat a missing - a
printf 'a\nb' | head -n 5; echo -e 'a\"'; printf '\"%d' 12; echo '*' \* '~'
for it in '^a.*c$' 'a\{2\}' '[(|]' '\bab' 'a+' '[^a]b' '\(a\|x\)b'; do printf 'aabc\n(ab\na+\n\\\n' | grep -c "$it"; done
echo 'a.b [c] $d' | grep -F '[c] $d'; echo 'a b' | grep -w b; echo ' a' | grep -xw a
echo aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa! | grep -E '^([a-z]+ ?)*$'
echo 'echo a' > own; chmod a+rw own; ./own; echo $?; chmod ug+rx own; ./own; head own
wait -n; echo $?
if then`
  .trim()
  .split('\n')
  .map((it) => it.replaceAll('¶', '\n').replaceAll('@{', '${'))

const root = t.testdir()
const newFolder = () => mkdtempSync(join(root, 'run-'))

async function interpreted(script: string, writes: string[] = []) {
  const files = new ContainerFiles(newFolder(), [], [], new ByteQuota())
  const machine: Machine = {
    hostname: '',
    address: '',
    read: (path) => files.read(path),
    write: (...args) => files.write(...args),
    stat: (path) => files.stat(path),
    setStatus: (...args) => files.setStatus(...args),
    warn() {},
    accepts: () => true,
    program: () => undefined,
    sleep: (...args) => new Changes().sleep(...args),
    spawn: (_, run) => run(),
  }
  let stdout = ''
  const { signal } = new AbortController()
  const status = await runWords(['sh', '-c', script], {
    machine,
    scope: newScope({}, '/'),
    stdin: undefined,
    stdout: (data) => {
      stdout += data
      writes.push(String(data))
    },
    stderr() {},
    signal,
    depth: 0,
  })
  return { status, stdout }
}

t.test(
  'scripts do what they do in Bash',
  { skip: spawnSync('bash', ['-c', ':']).status !== 0 && 'no Bash' },
  async (t) => {
    for (const script of SCRIPTS) {
      const { status, stdout } = spawnSync('bash', ['-c', script], {
        cwd: newFolder(),
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'ignore'],
      })
      t.strictSame(await interpreted(script), { status, stdout }, script)
    }
  },
)

t.test('timeout ends a command', async (t) => {
  t.same(await interpreted('timeout 0.01 sleep infinity; echo $?'), { status: 0, stdout: '124\n' })
})

t.test('other syntax is refused, and never guessed', async (t) => {
  for (const script of [
    'echo $((1 + 1))',
    'echo {1..3}',
    'f() { :; }',
    'a=(1)',
    'IFS=,; a=b,c; echo $a',
    'echo /tmp/*.txt',
    "a='?'; echo $a",
    'echo /seed/day=*',
    'echo *:*',
    'echo ~/a',
    'echo $RANDOM',
    'set -u; echo $none',
    'set -f',
    'cd missing',
    'chmod +x missing',
    'touch a; chmod g-w a',
    'mkdir a/b',
    'touch -c a',
    'echo a > /tmp',
    'echo a > /proc/1/fd/1',
    'echo | head -n -1',
    "echo | grep '\\<a'",
    "echo | grep '\\d'",
    "echo | grep 'a$b'",
    "echo | grep -E '(a{40}){40}'",
    'touch a b; grep c a b',
    "[ '' -eq 0 ]",
    'printf %d a',
    'printf %5s a',
    "echo -e '\\x41'",
    'echo a > /dev/tcp/localhost/1',
    'cat < /dev/tcp/localhost/1',
    "echo '#!/usr/bin/python' > a; chmod +x a; ./a",
    'env a=b true',
    'wait -f',
    'nc localhost 1',
    'sleep soon',
    'break 2',
    'exec',
    'sh',
    'awk BEGIN',
    'tail -c 1',
    'wc -c',
    'cut -f1,2',
    'echo | grep -o a',
    '[ -L a ]',
    'echo 3>a',
    'curl | cat',
  ])
    await t.rejects(interpreted(script), /does not support/, script)
})

t.test('a filter writes its short output at once', async (t) => {
  for (const filter of ["awk '{print $1}'", 'grep .', 'cut -f1', 'head']) {
    const writes: string[] = []
    await interpreted(`{ echo a; echo b; } | ${filter}`, writes)
    t.same(writes, ['a\nb\n'], filter)
  }
})

t.test('a script has limits', async (t) => {
  const names = Array.from({ length: 4097 }, (_, at) => `a${at}=`).join(' ')
  await t.rejects(interpreted(names), /4096 variables/)
  const large = `a=a; ${'a=$a$a; '.repeat(23)}`
  await t.rejects(interpreted(`${large} b=$a`), /16777216 bytes in the variables/)
  await t.rejects(interpreted(`${large} : "$a" "$a" "$a"`), /16777216 bytes in a line/)
  await t.rejects(interpreted(': & '.repeat(1025)), /1024 background jobs/)
})
