import { readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { Shell } from '../../../../containers/shell/shell.ts'
import { ContainerFiles, type FileSource } from '../../../../containers/model/container-files.ts'
import { projectFolder } from '../../../support/compose/project-folder.ts'
import { skipWithout } from '../../../support/platform.ts'
import { LONG } from '../../../support/tiers/long-tests.ts'

/** The results of GNU Bash, with a program `t` that prints its arguments. */
const IDIOMS = JSON.parse(
  readFileSync(new URL('../../../vectors/shell-idioms.json', import.meta.url), 'utf8'),
) as { script: string; stdout: string; succeeds: boolean }[]

async function run(script: string, mounts: Record<string, FileSource> = {}) {
  const calls: string[] = []
  const warnings: string[] = []
  const shell = new Shell({
    service: {
      environment: { NAME: 'n' },
      hostname: 'init',
      files: new ContainerFiles(new Map(Object.entries(mounts))),
    },
    isServer: false,
    commands: {
      t: ({ args }) => {
        calls.push(args.join(' '))
        return { exitCode: 0, stdout: `${args.map((arg) => `<${arg}>`).join('')}\n` }
      },
    },
    sleep: () => Promise.resolve(),
    warn: (text) => warnings.push(text),
    onStep: () => undefined,
  })
  return { ...(await shell.run(['bash', '-c', script], 'command')), calls, warnings }
}

it.each(IDIOMS)('runs idiom %# as Bash does', async ({ script, stdout, succeeds }) => {
  const result = await run(script)
  expect(result).toMatchObject({ kind: 'exited', stdout })
  expect('exitCode' in result && result.exitCode === 0).toBe(succeeds)
})

it.each([
  ['t "x$(python3 name.py 2>/dev/null || true)"', 'cannot run python3'],
  ['t $(( $(nproc) + 1 ))', 'cannot run nproc'],
  ['eval "n=\\$(yq .n)"; t $n', 'cannot run yq'],
  ['(terraform apply) & wait', 'cannot run terraform'],
  ['t $(echo a | grep --no-such-option a 2>&1)', 'does not support --no-such-option'],
  ['t $(echo a | uniq --no-such-option 2>&1)', 'uniq failed'],
  ['echo a | xargs -E x t', 'xargs -E'],
  ['t $(cat /etc/passwd)', '/etc/passwd is not in its mounts'],
  ['while read n; do t $n; done < /topics', '/topics is not in its mounts'],
  ['if check; then t a; fi', 'cannot run check'],
  ['f() { check; }; g() { echo; f; }; if g; then t a; fi', 'cannot run check'],
  ['f() { t $?; }; check; f', 'cannot run check'],
  ['check || exit 0', 'cannot run check'],
  ['while check; do sleep 1; done', 'cannot run check'],
  ['generate; echo a >> /tmp/a; t $(cat /tmp/a)', 'generate may have changed it'],
  ['generate; while read n; do t $n; done < /tmp/a', 'generate may have changed it'],
  ['generate; [ -f /tmp/a ] || echo a > /tmp/a', 'generate may have changed it'],
  ['check && t a', 'cannot run check'],
  ['keytool -list || t a', 'cannot run keytool'],
  ['check; t $?', 'cannot run check'],
  ['f() { check; }; t $(f)', 'cannot run check'],
  ['t $(sh -c "check; true")', 'cannot run check'],
  ['{ openssl rand 9; } > /tmp/a; t $(cat /tmp/a)', 'cannot run openssl'],
  ['openssl rand -out /tmp/a 9; t $(cat /tmp/a)', 'openssl may have changed it'],
  ['generate; [ -f /tmp/a ] || t a', 'generate may have changed it'],
  ['generate; [[ -s /tmp/a ]] || t a', 'generate may have changed it'],
  ['generate; t /tmp/*', 'generate may have changed it'],
  ['generate; ls /tmp/a || t a', 'generate may have changed it'],
  ['tail -f /log | grep -m 1 started', 'tail -f is unknown'],
  ['t $(timeout 5 sleep infinity)', 'times out is unknown'],
  ['/setup.sh || t a', '/setup.sh is not in its mounts'],
  ['if true; then t "a; fi', 'syntax error'],
  ['f() { f; }; f', 'exceeds a limit'],
  ['x=a; until false; do x=$x$x; done', 'exceeds a limit'],
  ['export S=\'sh -c "$S"\'; sh -c "$S"', 'nests over 32'],
])('stops at %s, before any guessed call', async (line, reason) => {
  expect(await run(`\n${line}; t later`)).toMatchObject({
    kind: 'stopped',
    reason: expect.stringContaining(reason),
    at: { file: 'command', line: 2 },
    calls: [],
  })
})

it('stops a busy loop', LONG, async () => {
  expect(await run('\nuntil false; do :; done; t later')).toMatchObject({
    kind: 'stopped',
    reason: expect.stringContaining('100,000 steps'),
    at: { file: 'command', line: 2 },
    calls: [],
  })
})

it.each(['/a.sh', 'sh -e /a.sh', '. /a.sh'])(
  'names the line of a Windows file in %s',
  async (script) => {
    const content = '\uFEFF#!/usr/bin/env bash\r\nt a \\\r\n b\r\n\r\nexit 3\r\n'
    expect(await run(script, { '/a.sh': { content } })).toMatchObject({
      exitCode: 3,
      at: { file: '/a.sh', line: 5 },
      calls: ['a b'],
    })
  },
)

it.each([
  'sleep infinity',
  'tail -f /dev/null',
  'while true; do sleep 30; done',
  'while sleep 3600; do :; done',
  'sleep infinity & wait $!',
  'sleep infinity & while kill -0 $! 2>/dev/null; do sleep 1; done',
])('is finished at %s', async (ending) => {
  const result = await run(`(t a; sleep infinity; t never) & t b; ${ending}; t never`)
  expect(result).toMatchObject({ kind: 'idle', calls: ['a', 'b'], warnings: [] })
})

it.each([
  'keytool -importcert -keystore /tmp/a.jks && chmod 600 /tmp/a.jks &&',
  'set -e; python3 wait.py >/dev/null 2>&1; echo done;',
  'sh -c /wait.sh || true;',
  'echo a | cat; main() { echo yes | keytool -import || exit 1; }; main;',
  'while ! probe; do sleep 1; done; echo a > /tmp/a; cat /tmp/a;',
])('continues after %s, whose result is unused', async (line) => {
  expect(await run(`${line} t a`)).toMatchObject({
    calls: ['a'],
    warnings: [expect.stringContaining('continuing without it')],
  })
})

it.each([
  ['timeout 5 tail -f /dev/null; t $?', '124'],
  [
    String.raw`t "$(echo 'a"\b' | awk '{ gsub(/\\/, "\\\\"); gsub(/"/, "\\\""); printf "%s\\n", $0 }')"`,
    String.raw`a\"\\b\n`,
  ],
])('runs %s with the real result', async (script, call) => {
  expect((await run(script)).calls).toEqual([call])
})

it.each([
  'f() { t $UNSET; }; f',
  'for n in a b; do t $UNSET; done',
  'if true; then t "$UNSET"; fi',
  'true && t $1',
  't ${UNSET%a} || true',
])('ends at an unset variable in %s', async (line) => {
  expect(await run(`set -u; ${line}; t later`)).toMatchObject({ calls: [] })
})

it('runs an endless generator once, and says so', async () => {
  expect(await run('while :; do echo a; sleep 1; done | xargs t')).toMatchObject({
    kind: 'idle',
    calls: ['a'],
    warnings: ['this endless loop ran only once'],
  })
})

it('runs as root, and continues after an optional file', async () => {
  expect((await run('. /tmp/absent || t $(id -u) $EUID $(whoami)')).calls).toEqual(['0 0 root'])
})

describe('isolation', () => {
  it('changes only its copy of a mount', async () => {
    const path = projectFolder({ a: 'old', b: 'kept' })
    const { calls } = await run('echo er >> /m/a; rm /m/b; t $(cat /m/*)', { '/m': { path } })

    expect(calls).toEqual(['older'])
    expect(['a', 'b'].map((name) => readFileSync(join(path, name), 'utf8'))).toEqual([
      'old',
      'kept',
    ])
  })

  it.each(['/m/absolute', '/m/relative', '/m/../outside'])(
    'does not leave a mount through %s',
    async (path) => {
      skipWithout('symbolic links')

      const folder = projectFolder({ 'm/a': '', outside: 'private' })
      symlinkSync(join(folder, 'outside'), join(folder, 'm/absolute'))
      symlinkSync('../outside', join(folder, 'm/relative'))

      expect(await run(`t $(cat ${path})`, { '/m': { path: join(folder, 'm') } })).toMatchObject({
        kind: 'stopped',
        calls: [],
      })
    },
  )

  it('has none of the variables of this process', async () => {
    expect((await run('t $(env | cut -d= -f1 | sort)')).calls).toEqual([
      'HOME HOSTNAME NAME OLDPWD PATH PWD',
    ])
  })
})
