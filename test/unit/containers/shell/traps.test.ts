// The expected calls and exit codes are Bash's.
import { expect, it } from 'vitest'
import { runShell } from './run-shell.ts'

it.each<[string, string, string[], number]>([
  ['runs EXIT at the end', `trap 't $?; false' EXIT; trap 't no' INT; t a`, ['a', '0'], 0],
  ['runs EXIT after set -e', `set -e; trap 't $? $v' EXIT; v=a; (exit 4); t no`, ['4 a'], 4],
  ['runs EXIT after an expansion fails', `(trap 't $?' EXIT; : \${U:?}; t no)`, ['1'], 1],
  ['shows local variables to EXIT', `f() { local v=a; trap 't $v' EXIT; exit 3; }; f`, ['a'], 3],
  ['lets EXIT change the exit code', `trap 'exit 7' EXIT; exit 3`, [], 7],
  ['keeps the exit code at a bare exit', `trap 't a; exit' EXIT; exit 3`, ['a'], 3],
  ['replaces and removes EXIT', `trap 't a' EXIT; trap 't b' 0; (trap - EXIT); t c`, ['c', 'b'], 0],
  ['skips EXIT after exec', `trap 't a' EXIT; exec t b`, ['b'], 0],
  [
    'does not pass EXIT to subshells',
    `trap 't b' EXIT; f() { exit 1; }; (f); v=$(f); f | cat; : | { f; }; t a`,
    ['a', 'b'],
    0,
  ],
  [
    "runs a subshell's own EXIT",
    `f() { trap "t $1" EXIT; }; (f a); v=$(f b); f c | cat; f d & wait; t e`,
    ['a', 'b', 'c', 'd', 'e'],
    0,
  ],
  ['keeps the input of a script', `echo a | sh -c 'trap : EXIT; read v; t $v'`, ['a'], 0],
  ['ends jobs in EXIT', `trap 'kill $(jobs -p); t a' EXIT; sleep infinity &`, ['a'], 0],
  [
    'runs ERR where set -e would exit',
    `trap 't $?' ERR; (exit 2); false && :; ! :; if false; then :; fi; : | (exit 3); t $?`,
    ['2', '3', '3'],
    0,
  ],
  ['does not pass ERR to functions', `trap 't $?' ERR; f() { false; return 2; }; f`, ['2'], 2],
  [
    'passes ERR to functions with set -E',
    `set -E; trap 't $?' ERR; f() { false; return 2; }; f || :; f`,
    ['1', '2'],
    2,
  ],
  ['runs ERR after [[ ]]', `set -eu; trap 't $?' ERR; v=; [[ -n $v ]]`, ['1'], 1],
  [
    'runs ERR in a negated function, unless set -e is on',
    `set -E; trap 't $?' ERR; f() { (exit 2); :; }; ! f; set -e; ! f; ! :; t end`,
    ['2', 'end'],
    0,
  ],
  ['runs ERR after read', `set -e; trap 't $?' ERR; read v < /dev/null`, ['1'], 1],
  [
    'applies set -e to EXIT after an exit in a condition',
    `set -e; trap 't $? $v; false; t no' EXIT; f() { local v=a; exit 6; }; f || :`,
    ['6 a'],
    1,
  ],
  ['skips ERR for the call that set it', `f() { trap 't a' ERR; return 2; }; f`, [], 2],
  [
    'runs ERR before EXIT',
    `set -e; trap 't $LINENO $BASH_COMMAND; false || :' ERR; trap 't $?' EXIT\n[ "a" = b ]`,
    ['2 [ "a" = b ]', '1'],
    1,
  ],
])('%s', async (_, script, calls, exitCode) => {
  expect(await runShell(script)).toMatchObject({ kind: 'exited', calls, exitCode, warnings: [] })
})

it('reports the line that failed, not that of the trap', async () => {
  const outcome = await runShell(`set -e; trap 't a' EXIT ERR\nfalse\nt no`)
  expect(outcome).toMatchObject({ exitCode: 1, at: { line: 2 }, calls: ['a', 'a'] })
})

it.each([
  [`trap 't $(yq)' EXIT`, 'cannot run yq'],
  [`trap 't $BASH_COMMAND' ERR; : | false`, 'BASH_COMMAND'],
  [`f() { trap 't a' EXIT; }; name=f; ($name)`, 'could not run this trap'],
  ['trap : EXIT; trap -p', 'listing'],
])('stops at %s', async (line, reason) => {
  expect(await runShell(`:\n${line}\n:`)).toMatchObject({
    reason: expect.stringContaining(reason),
    at: { line: 2 },
    calls: [],
  })
})

it('counts the EXIT trap of a script that never exits as unreached', async () => {
  const { kind, shell } = await runShell('f() { t ACL; }; trap f EXIT; sleep infinity')
  expect(kind).toBe('idle')
  expect(shell.coverage.unreachedText).toContain('t ACL')
})
