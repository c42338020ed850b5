import { expect, it } from 'vitest'
import type { ContainerProgram } from '../../../../containers/model/program.ts'
import { plan } from '../../../support/compose/offline-plan.ts'
import { kraftService, scriptService } from '../../../support/compose/project-folder.ts'
import { CREATE, runProject } from './run-project.ts'

const DENY = 'kafka-acls --add --deny-principal User:a'
const AUTHORIZER = {
  KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}
const kafka = kraftService(9092, AUTHORIZER)
const planOf = (script: string, attributes?: object) =>
  plan({ kafka, init: scriptService(script, attributes) })

it.each([
  `[ -f /tmp/a ] && ${CREATE} a; [ -f /opt/bin/a ] && ${CREATE} a; ${CREATE} b`,
  `[ -f /shared/a ] && echo; ${CREATE} b`,
])('does not blame a missing mount in %s', async (script) => {
  expect((await runProject(await planOf(script))).log).toBe('the script set up topics')
})

it('rejects an unreached restriction after an assumption', async () => {
  await expect(runProject(await planOf(`pg_isready || ${DENY}`))).rejects.toThrow('--skip init')
})

it('does not suggest skipping a broker because of its own script', async () => {
  const own = kraftService(9092, AUTHORIZER, { post_start: [{ command: DENY }] })
  await expect(runProject(await plan({ kafka: own }))).rejects.toThrow(/^kafka: ACLs(?![^]*--skip)/)
})

it('lets only a server launch a broker', async () => {
  const script = `${CREATE}; kafka-server-start`
  const own = kraftService(9092, {}, { post_start: [{ command: ['sh', '-c', script] }] })
  const { unfinished } = await runProject(
    await plan({ kafka: own, init: scriptService(script, { image: 'own' }) }),
  )
  expect(unfinished).toEqual(['init'])
})

it('runs a script after dependencies that finished or were only stopped', async () => {
  const completed = { condition: 'service_completed_successfully' }
  const planned = await plan({
    kafka,
    finished: scriptService(CREATE),
    stopped: scriptService(`vault && ${CREATE}`),
    last: scriptService(CREATE, { depends_on: { finished: completed, stopped: completed } }),
  })
  expect((await runProject(planned)).unfinished).toEqual(['stopped'])
})

it.each(['true', 'sleep infinity'])('does not restart a script after %s', async (ending) => {
  let calls = 0
  await runProject(await planOf(`${CREATE}; ${ending}`, { restart: 'on-failure' }), async () => {
    calls += 1
    return { exitCode: 0 }
  })
  expect(calls).toBe(1)
})

it('stops a script at its timeout', async () => {
  const { log } = await runProject(await planOf(CREATE), undefined, { timeoutMs: 0 })
  expect(log).toContain('it has not finished after 0 ms (--timeout)\n')
})

it('calls no more programs and reports nothing once the project stops', async () => {
  const stop = new AbortController()
  const steps: string[] = []
  const program: ContainerProgram = async ({ args }) => {
    steps.push(args.join(' '))
    stop.abort(new Error('interrupted'))
    return { exitCode: 0 }
  }

  const planned = await planOf(`${CREATE} a; ${CREATE} b`)
  const running = runProject(planned, program, {
    signal: stop.signal,
    log: (_, line) => steps.push(line),
  })
  await expect(running).rejects.toThrow('interrupted')
  expect(steps).toEqual(['--create a'])
})

it('reports an error after which the shell continued', async () => {
  const { log } = await runProject(await planOf(`cd /tmp/absent; ${CREATE}`))
  expect(log).toContain('warning: cd: /tmp/absent')
})
