// Runs the scripts of a project in the real shell. Its programs and servers only log their calls.
import { describe, expect, it } from 'vitest'
import type { ClusterChange, ContainerProgram } from '../../../containers/model/program.ts'
import { startInOrder } from '../../../containers/init/start-order.ts'
import { plan } from '../../support/compose/offline-plan.ts'
import {
  kraftService,
  projectFolder,
  REGISTRY_AND_CONNECT,
  scriptService,
} from '../../support/compose/project-folder.ts'

const CREATE = 'kafka-topics --create'
const GRANT = 'kafka-acls --add --allow-principal User:app'
const DENY = 'kafka-acls --add --deny-principal User:app'
const FORMAT = 'kafka-storage format --add-scram'
const GUARD = /^init: ACLs, users .*\n +(command, line 1: |(none|some) of its ACL)[^]*--skip init/

const CLOSED = {
  KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}
const BROKERS = {
  open: { ...CLOSED, KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: 'true' },
  closed: CLOSED,
  plain: {},
}

interface RunOptions {
  readonly broker?: object
  readonly files?: Record<string, string>
  readonly dataDir?: string
  /** A call fails if its last argument is `bad`, or else once if that is listed here. */
  readonly failing?: string[]
}

async function run(services: object, { broker, files, dataDir, failing }: RunOptions = {}) {
  const planned = await plan({ kafka: kraftService(9092, broker), ...services }, files, { dataDir })
  const failures = new Set(failing)
  const steps: string[] = []
  const lines: string[] = []

  const program =
    (change: ClusterChange): ContainerProgram =>
    async ({ args, resolve, signal }) => {
      const name = args.at(-1) ?? ''
      resolve({ host: 'kafka', port: name === 'bad' ? 1 : 19_092 })
      signal.throwIfAborted()
      steps.push(name)
      return { exitCode: name === 'bad' || failures.delete(name) ? 1 : 0, change }
    }
  const unfinished = await startInOrder(planned, {
    programs: async () => ({
      'kafka-topics': program('topics'),
      'kafka-acls': program('acls'),
      'kafka-configs': program('users'),
      'kafka-console-producer': program('records'),
      curl: async () => ({ exitCode: 0, change: 'acls', failure: 'status 403' }),
    }),
    start: async ({ kind }) => void steps.push(kind),
    superUser: () => Promise.reject(new Error('no server runs')),
    setSuperUsers: () => Promise.reject(new Error('no server runs')),
    awaitMetadata: () => Promise.resolve(),
    log: (_, line) => lines.push(line),
    signal: new AbortController().signal,
    timeoutMs: 600_000,
  })
  return { unfinished, steps, log: lines.join('\n'), users: planned.clusters[0]?.users }
}

const runScript = (script: string, options?: RunOptions) =>
  run({ init: scriptService(script) }, options)

describe('the guard against missing restrictions', () => {
  it.each([
    [`${GRANT} a`, []],
    [`${GRANT} a; ${CREATE} bad; true`, []],
    [`${GRANT} a; if false; then ${GRANT} b; fi`, []],
    [`python3 wait.py; ${CREATE} a`, []],
    [`if false; then ${GRANT} a; fi`, ['open']],
    [`if [ -f /shared/admin.properties ]; then ${GRANT} a; fi`, ['open']],
    [`grant() { ${GRANT} $1; }; grant a; if [ -f /shared/more ]; then grant b; fi`, ['open']],
    [`${GRANT} a; if command -v vault; then ${GRANT} b; fi`, ['open']],
    [`${CREATE} a; python3 acls.py`, ['open']],
    [`${GRANT} a; if [ -f /shared/more ]; then ${DENY} b; fi`, ['open', 'closed']],
    [`${GRANT} bad || true`, ['open', 'closed']],
    [`for t in bad a; do ${GRANT} $t; done`, ['open', 'closed']],
    [`for t in a b; do ${GRANT} $t; exit 1; done`, ['open', 'closed']],
    [`python3 wait.py; ${GRANT} a`, ['open', 'closed']],
    [`${CREATE} bad && ${GRANT} a; true`, ['open', 'closed']],
    ['curl -d {} kafka/v3/clusters/c/acls', ['open', 'closed']],
    [`${FORMAT} "SCRAM-SHA-256=[name=a,password=$UNSET]"`, ['open', 'closed']],
    ['exit 1; rpk cluster config set enable_sasl true', ['open', 'closed', 'plain']],
  ])('after %s stops the brokers %j', async (script, stopped: string[]) => {
    for (const [name, broker] of Object.entries(BROKERS)) {
      const result = await runScript(script, { broker }).then(
        () => 'started',
        (error: Error) => error.message,
      )
      expect(result, `With the ${name} broker`).toMatch(
        stopped.includes(name) ? GUARD : /^started$/,
      )
    }
  })

  const WAIT = 'sleep infinity & a=$!; sleep 1 & b=$!; wait -n $a $b'

  it.each([
    `${WAIT}; ${GRANT} b`,
    `(while true; do echo waiting; sleep 1; done) | head -1; ${GRANT} b`,
    `tail --pid=7 -f /dev/null && ${GRANT} b`,
    `sleep infinity | ${GRANT} b`,
    `(${WAIT}; ${GRANT} b) & sleep infinity`,
    `timeout 9 sh -c '${WAIT}; ${GRANT} b'; true`,
    `sh -c 'exec tail -f /tmp/log'; ${GRANT} b`,
    `(exec tail -f /tmp/log); ${GRANT} b`,
    `eval '${WAIT}'; ${GRANT} b`,
    `for t in b c; do ${GRANT} $t; ${WAIT}; done`,
    `grant() { ${GRANT} $1; }; pause() { ${WAIT}; }; grant b; pause; grant c`,
    `later() { ${WAIT}; "$@"; }; later ${GRANT} b`,
    `try() { "$@"; }; all() { try tail -f /tmp/log; ${GRANT} b; }; try all`,
    `if ${WAIT}; then :; else ${GRANT} b; fi`,
    `${GRANT} $(${WAIT}; echo b)`,
    `${WAIT}; python3 acls.py`,
  ])('rejects an ACL after a command that may end: %s', async (script) => {
    for (const broker of [BROKERS.open, BROKERS.closed])
      await expect(runScript(`${GRANT} a; ${script}`, { broker })).rejects.toThrow(/never ends/)
  })

  it.each([
    `if false; then ${GRANT} b; fi; ${WAIT}`,
    `if true; then ${WAIT}; else ${GRANT} b; fi`,
    `case x in x) ${WAIT};; y) ${GRANT} b;; esac`,
    `if true; then sleep infinity; fi; ${GRANT} b`,
    `if true; then exec tail -f /tmp/log; fi; ${GRANT} b`,
    `tail -f /tmp/log & ${GRANT} b; wait $!`,
    `while true; do sleep 1; done & ${GRANT} b`,
    `timeout 5 tail -f /tmp/log; ${GRANT} b`,
    `pause() { ${WAIT}; }; setup() { ${GRANT} b; }; setup; pause; echo setup has ended`,
    `main() { ${GRANT} b; ${WAIT}; }; main "$@" 2>&1 | cat`,
  ])('accepts a script whose ACLs are those of Bash: %s', async (script) => {
    const { log } = await runScript(`${GRANT} a; ${script}`, { broker: BROKERS.open })
    expect(log).toBe('the script set up ACLs')
  })

  it('warns of a topic after a command that may end', async () => {
    const { log } = await runScript(`${GRANT} a; ${WAIT}; ${CREATE} b`, { broker: BROKERS.open })
    expect(log).toContain('the commands after it did not run')
  })

  it.each([
    'ERROR; sleep infinity',
    'ERROR; sleep infinity; echo never',
    'ERROR; exec tail -f /dev/null',
    'ERROR; while true; do sleep 1; done',
    'main() { ERROR; sleep infinity; echo never; }; main',
    'if true; then ERROR; sleep infinity; echo never; fi',
    'for n in 1 2; do ERROR; sleep infinity; done',
    'while true; do ERROR; sleep infinity; done',
    'case a in a) ERROR; sleep infinity; :;; esac',
    '(ERROR; sleep infinity; :); :',
    '{ ERROR; sleep infinity; :; } | cat',
    'ERROR || sleep infinity',
    'ERROR; sh -c "sleep infinity"; :',
    'sh -c "ERROR; sleep infinity"',
  ])('keeps the shell error in %s', async (script) => {
    const { log } = await runScript(`${CREATE} a; ${script.replace('ERROR', 'cd /tmp/absent')}`)
    expect(log).toMatch(/^warning: cd: .*absent.*\nthe script set up topics$/)
  })

  it('accepts a successful retry, and warns of a grant that may be missing', async () => {
    const retried = await runScript(`${GRANT} a || ${GRANT} a`, {
      broker: BROKERS.open,
      failing: ['a'],
    })
    expect(retried.log).toBe('the script set up ACLs')

    const { log } = await runScript(`if [ -f /shared/x ]; then ${GRANT} a; fi`, { broker: CLOSED })
    expect(log).toContain('none of its ACL commands ran')
    expect(log).toContain('/shared/x is not in its mounts')
  })

  it('tolerates a missing user, but not one that should be gone', async () => {
    const broker = { KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256' }
    const alter = (change: string) =>
      runScript(`kafka-configs --alter ${change} --user bad; true`, { broker })

    expect((await alter('--add-config SCRAM-SHA-256=x')).log).toContain('cannot log in')
    await expect(alter('--delete-config SCRAM-SHA-256')).rejects.toThrow(GUARD)
  })

  it('trusts an earlier run with the same script and files, unless an ACL now fails', async () => {
    const options = { broker: BROKERS.open, dataDir: projectFolder({}) }
    const rerun = (failing: string[], name = 'a', environment = {}) => {
      const init = scriptService(`set -e; ${CREATE} t; ${GRANT} $(cat /name)`, {
        volumes: ['./name:/name'],
        environment,
      })
      return run({ init }, { ...options, failing, files: { name } })
    }

    await expect(rerun(['t'])).rejects.toThrow(GUARD)
    await rerun([])
    expect((await rerun(['t'])).log).toContain('an earlier, complete run')
    await expect(rerun(['a'])).rejects.toThrow(GUARD)
    await expect(rerun(['t'], 'b')).rejects.toThrow(GUARD)
    await expect(rerun(['t'], 'a', { MODE: 'new' })).rejects.toThrow(GUARD)
  })
})

describe('the scripts of a project', () => {
  it('follow their dependencies and sleeps, and start a server on first use', async () => {
    const { steps, unfinished } = await run({
      ...REGISTRY_AND_CONNECT,
      last: scriptService(`sleep 900; ${CREATE} c`),
      second: scriptService(`${CREATE} b`, { depends_on: ['between'] }),
      between: { image: 'postgres', depends_on: ['first'] },
      first: scriptService(`sleep 60; ${CREATE} a; sleep infinity`),
    })
    expect(steps).toEqual(['broker', 'a', 'b', 'c', 'registry', 'connect'])
    expect(unfinished).toEqual([])
  })

  it('run after a failure, unless they need that script to succeed', async () => {
    const lost = scriptService(`${CREATE} bad`)
    const free = scriptService(`${CREATE} b`, { depends_on: ['lost'] })
    const { unfinished, log } = await run({ lost, free })
    expect(unfinished).toEqual(['lost'])
    expect(log).toContain('no server listens at kafka:1')

    const depends_on = { lost: { condition: 'service_completed_successfully' } }
    const blocked = scriptService(`${CREATE} a`, { depends_on })
    await expect(run({ lost, blocked })).rejects.toThrow('blocked needs lost to complete')
  })

  it('do not produce to a topic that an unsupported program might have created', async () => {
    const { steps, unfinished } = await run({
      own: scriptService('python3 topics.py; kafka-console-producer a'),
      later: scriptService(`${CREATE} b; kafka-console-producer c`, { depends_on: ['own'] }),
      unrelated: scriptService('sleep 900; kafka-console-producer d'),
    })
    expect(steps).toEqual(['broker', 'b', 'd'])
    expect(unfinished).toEqual(['own', 'later'])
  })

  it.each([
    ['no', 1],
    ['on-failure', 4],
  ])('with restart: %s are tried %i times', async (restart, times) => {
    const { steps } = await run({ init: scriptService(`${CREATE} bad`, { restart }) })
    expect(steps.filter((step) => step === 'bad')).toHaveLength(times)
  })

  it('do not report a kind of change as set up if part of it failed', async () => {
    const { log } = await runScript(`${CREATE} a; ${CREATE} bad; ${GRANT} a`)
    expect(log).toContain('the script set up ACLs, and had errors in its topics')
  })

  it('add initial users only before the broker starts', async () => {
    const add = (name: string) => `${FORMAT} "SCRAM-SHA-256=[name=${name},password=p]"`
    const { users, log } = await runScript(`${add('early')}; ${CREATE} a; ${add('late')}`)
    expect(users).toEqual([{ mechanism: 'SCRAM-SHA-256', name: 'early', password: 'p' }])
    expect(log).toContain('only before its cluster starts')
  })
})

describe('a script that cannot continue', () => {
  it('is stopped if it keeps waiting for a file', async () => {
    const { log, unfinished } = await runScript(
      `until [ -f /tmp/ready ]; do sleep 1; done; ${CREATE} a`,
    )
    expect(log).toContain('it keeps waiting')
    expect(unfinished).toEqual(['init'])
  })

  it('must not leave an initial user with the password that it would replace', async () => {
    const broker = { KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256' }
    const setPassword = (password: string) =>
      run(
        {
          format: scriptService(`${FORMAT} "SCRAM-SHA-256=[name=ann,password=initial]"`),
          init: scriptService(
            `exit 1; kafka-configs --alter --user ann --add-config SCRAM-SHA-256=[password=${password}]`,
            { depends_on: ['format'] },
          ),
        },
        { broker },
      )

    await expect(setPassword('new')).rejects.toThrow(GUARD)
    expect((await setPassword('initial')).unfinished).toEqual(['init'])
  })
})

it("repeats a broker's health check that creates a topic", async () => {
  const kafka = kraftService(9092, {}, { healthcheck: { test: `${CREATE} a` } })
  expect((await run({ kafka }, { failing: ['a'] })).steps).toEqual(['broker', 'a', 'a'])
})
