import { expect, it } from 'vitest'
import { runShell } from './run-shell.ts'

it.each([
  'exec {fd}> /tmp/a',
  'declare -n a=b',
  'declare -f f',
  'declare -F',
  'declare -fx f',
  'export -fn f',
  'local -',
  'set -eP',
  'set -e +B',
  'set -eo pipefail -o posix',
  'shopt -s nullglob globstar',
  'shopt -s inherit_errexit',
  'mapfile -t -C f a',
  'read -r -Z a',
  'hostname -d',
  'hash -p /bin/echo a',
  'command -p echo',
  'exec -a name echo',
  'builtin eval t',
  'trap : DEBUG',
  'trap -l',
  'kill -l 9',
  'true & wait -n',
  'umask',
  'ulimit -n',
  'RANDOM=1',
  'SECONDS=100',
  'BASH_ENV=/tmp/a bash -c :',
  'echo $EPOCHSECONDS',
  'echo "${BASH_VERSINFO[0]}"',
  'bash -O nullglob -c :',
  'bash --version',
  'timeout --preserve-status 1 sleep infinity',
  'stat -c %Y /tmp',
])('stops at %s', async (construct) => {
  expect(await runShell(`t before\n${construct}\nt after`)).toMatchObject({
    kind: 'stopped',
    at: { line: 2 },
    reason: expect.stringContaining('support'),
    calls: ['before'],
  })
})

it.each([
  ['a function', 'f() {\n  :\n  set -P\n}\nf', { file: 'command', line: 3 }],
  ['a substitution', ':\n:\na=$(set -P)', { file: 'command', line: 3 }],
  ['the syntax of a substitution', ':\n:\na=$(coproc b)', { file: 'command', line: 3 }],
  ['bash -c', ":\n:\nbash -c 'set -P'", { file: 'command', line: 3 }],
  ['eval', ":\n:\neval 'set -P'", { file: 'command', line: 3 }],
  ['a job', ':\n:\nset -P &', { file: 'command', line: 3 }],
  ['a sourced file', "printf ':\\nset -P' > /tmp/a; . /tmp/a", { file: '/tmp/a', line: 2 }],
])('names the line in %s', async (_, script, at) => {
  expect(await runShell(`${script}\nt after`)).toMatchObject({ kind: 'stopped', at, calls: [] })
})

it.each([
  'set -euo pipefail; set -- -p',
  'shopt -u globstar',
  'read -r -d, -n1 a <<< b',
  'f() { :; }; declare -f f > /dev/null; declare -F f',
  'umask 077; ulimit -n 1024; SECONDS=0',
  'echo ${EPOCHSECONDS:-0}',
  'bash --login -euc :',
  'false && set -P',
])('continues after %s', async (construct) => {
  expect(await runShell(`${construct}\nt after`)).toMatchObject({ calls: ['after'] })
})
