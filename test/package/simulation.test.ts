import { existsSync } from 'node:fs'
import type { Debugger } from 'node:inspector'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { CORE } from '../support/tiers/core-tests.ts'
import { InspectorClient } from './support/inspector-client.ts'
import { UserProject } from './support/user-project.ts'
import { tarball } from './support/workspace.ts'

const SEARCH = `npx kafkette chaos --simulate --input orders --pairs 0 --jobs 1 --sample 1 --faults app-kill \
  --sink-sql 'SELECT id FROM ledger' --database sqlite:billing.db`
const BILLING_LINES = /killed after billing\.mts:15 ran .*, before billing\.mts:18 ran/

describe('examples/simulation', () => {
  let project: UserProject
  let report = ''
  const find = (pattern: RegExp) => pattern.exec(report)?.[0] ?? expect.fail(report)
  const rerunLine = () => find(/(?<=^Rerun: ).*/m)
  const exactReplay = () => find(/The replay was exact \(trace \w+\)/)

  beforeAll(async () => {
    project = await UserProject.shared()
    project.copy('examples/simulation')
    // With this limit, the report does not depend on the machine's speed.
    report = await project.run(`${SEARCH} --protocol 2.8 --shrink 5m -- node billing.mts`, 1)
  })

  it('names the lines of the bug, and creates no database', CORE, () => {
    expect(report).toMatch(BILLING_LINES)
    expect(existsSync(join(project.path, 'billing.db'))).toBe(false)
  })

  it("repeats the run exactly with the Rerun line, and shows the service's logs", async () => {
    const output = await project.run(rerunLine(), 1)
    expect(output).toContain(exactReplay())
    expect(output).toMatch(BILLING_LINES)
    expect(output).toContain('Brokers: Kafka 2.8')
    expect(output).toMatch(/has joined the group[^]*was killed[^]*has joined the group/)
    expect(report).not.toContain('has joined the group')
  })

  it('stops at a breakpoint only in the replayed run, and keeps the trace', async () => {
    await using replay = project.start(rerunLine().replace('-- node', '-- node --inspect-brk=0'))
    const url = /ws:\/\/127\.0\.0\.1:\S+(?=\n)/
    await expect.poll(() => replay.output).toMatch(url)

    using inspector = await InspectorClient.connect(url.exec(replay.output)![0])
    await inspector.call('Debugger.enable')
    // The protocol counts lines from 0.
    await inspector.call('Debugger.setBreakpointByUrl', {
      urlRegex: 'billing\\.mts$',
      lineNumber: 14,
    })
    await inspector.call('Runtime.runIfWaitingForDebugger')

    const ids: unknown[] = []
    for await (const { hitBreakpoints, callFrames } of inspector.pauses()) {
      if (hitBreakpoints?.length === 1) {
        const { result } = (await inspector.call('Debugger.evaluateOnCallFrame', {
          callFrameId: callFrames[0]!.callFrameId,
          expression: 'id',
        })) as Debugger.EvaluateOnCallFrameReturnType
        ids.push(result.value)
      }
      await inspector.call('Debugger.resume')
    }

    expect(await replay.exited).toBe(1)
    expect(replay.output).toContain(exactReplay())

    // The lost record arrives before and after the kill. Each stored record arrives once.
    const lostId = Number(find(/\d+(?=" .* was lost)/))
    expect(ids[0]).toBe(lostId)
    expect(ids.filter((id) => id === lostId)).toHaveLength(2)
    expect(ids).toHaveLength(2 + Number(find(/\d+(?= output records)/)))
  })
})

const SIMULATION_TEST = `
test('billing', async () => {
  const sink = { sql: 'SELECT id FROM ledger', database: 'sqlite:billing.db' }
  const expect = { guarantee: 'at-least-once', sink }
  await assertSimulation(
    { app: ['node', 'billing.mts'], input: 'orders', baseline: false, expect },
    { pairs: 0, jobs: 1, sample: 1, kinds: ['app-kill'], shrink: 0 },
  )
})`

it.each([
  {
    runner: 'vitest with fake timers',
    file: 'billing.test.mjs',
    header: `import { test, vi } from 'vitest'
      import { assertSimulation } from 'kafkette/scenario'
      vi.useFakeTimers()`,
    command: 'npx vitest run --testTimeout=500000',
    summary: /Tests +1 failed/,
  },
  {
    runner: 'jest',
    file: 'billing.test.js',
    header: `const { assertSimulation } = require('kafkette/scenario')`,
    command: 'npx jest --testTimeout=500000',
    summary: /^Tests: +1 failed/m,
  },
  {
    runner: 'node:test',
    file: 'billing.test.mjs',
    header: `import { test } from 'node:test'
      import { assertSimulation } from 'kafkette/scenario'`,
    command: 'node --test',
    summary: / fail 1$/m,
  },
])('assertSimulation rejects with the report in $runner', async (each) => {
  const project = await UserProject.shared()
  project.copy('examples/simulation')
  project.write(each.file, each.header + SIMULATION_TEST)

  const output = await project.run(each.command, 1)
  expect(output).toMatch(each.summary)
  expect(output).toMatch(BILLING_LINES)
  expect(output).toContain("Rerun: assertSimulation(scenario, { seed: 1, replay: '")
})

/** Nest injects the ledger only if the compiler emits decorator metadata. */
const NEST_MAIN = `import { Controller, Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { EventPattern, Payload, Transport } from '@nestjs/microservices'
import { Ledger } from './ledger'

@Controller()
class BillingController {
  constructor(private readonly ledger: Ledger) {}

  @EventPattern('orders')
  bill(@Payload() order: { id: number }) {
    this.ledger.add(order.id)
  }
}

@Module({ controllers: [BillingController], providers: [Ledger] })
class BillingModule {}

NestFactory.createMicroservice(BillingModule, {
  transport: Transport.KAFKA,
  options: {
    client: { brokers: process.env.KAFKA_BOOTSTRAP_SERVERS!.split(',') },
    consumer: { groupId: 'billing' },
    subscribe: { fromBeginning: true },
  },
}).then((app) => {
  // The producer's connection would keep the process alive without a consumer.
  app.status.subscribe((status) => status === 'crashed' && process.exit(1))
  return app.enableShutdownHooks().listen()
})
`

const NEST_LEDGER = `import { DatabaseSync } from 'node:sqlite'
import { Injectable } from '@nestjs/common'

@Injectable()
export class Ledger {
  private readonly db = new DatabaseSync('billing.db')

  constructor() {
    this.db.exec('CREATE TABLE IF NOT EXISTS seen (id INTEGER PRIMARY KEY)')
    this.db.exec('CREATE TABLE IF NOT EXISTS ledger (id INTEGER PRIMARY KEY)')
  }

  add(id: number) {
    if (process.argv.includes('buggy')) {
      if (this.db.prepare('INSERT OR IGNORE INTO seen VALUES (?)').run(id).changes === 0) return
    }
    this.db.prepare('INSERT OR IGNORE INTO ledger VALUES (?)').run(id)
  }
}
`

describe('a NestJS microservice in TypeScript', () => {
  const search = `${SEARCH} --no-baseline --shrink 0s`
  const commands = ['ts-node src/main.ts', 'node dist/main.js', 'pnpm start']
  let project: UserProject

  beforeAll(async () => {
    project = await UserProject.install()
    for (const file of ['package.json', 'tsconfig.json'])
      project.copy(`examples/nestjs/${file}`, file)
    project.write('src/main.ts', NEST_MAIN)
    project.write('src/ledger.ts', NEST_LEDGER)

    // The simulator needs typescript, but not ts-node.
    await project.run(`npm pkg delete devDependencies.{jest,ts-jest,@types/jest}
      npm pkg set scripts.start='nest start --'
      npm install --save-dev '${tarball()}'
      test ! -e node_modules/ts-node
      npx tsc --noCheck --sourceMap --outDir dist`)
  })

  it.each(commands)('fails with the TypeScript lines of its bug: %s', async (command) => {
    const output = await project.run(`${search} -- ${command} buggy`, 1)
    expect(output).toMatch(
      /killed after src\/ledger\.ts:15 \(called from src\/main\.ts:12\) ran .*, before src\/ledger\.ts:17 \(called from src\/main\.ts:12\) ran/,
    )
    expect(output).toContain('The replay was exact')
  })

  it.each(commands)('passes without the bug: %s', async (command) => {
    const output = await project.run(`${search} -- ${command}`)
    expect(output).toContain('Sweep: complete')
    expect(output).toContain('verdict: pass')
  })
})
