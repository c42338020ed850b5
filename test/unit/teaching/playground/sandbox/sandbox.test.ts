import { describe, expect, it } from 'vitest'
import {
  SANDBOX_LIMITS,
  type SandboxAction,
  type SandboxState,
} from '../../../../../teaching/model/sandbox.ts'
import { decodeLink, encodeLink } from '../../../../../teaching/playground/link.ts'
import { faultName } from '../../../../../failures/faults/table.ts'
import { OFFERED_FAULTS } from '../../../../../teaching/playground/sandbox/offered-faults.ts'
import { SandboxActivity } from '../../../../../teaching/playground/sandbox/sandbox-activity.ts'
import { Sandbox } from '../../../../../teaching/playground/sandbox/sandbox.ts'
import { startStage } from '../../../../../teaching/playground/stage.ts'
import { set, setTopic } from '../../../../support/playground/challenge-solutions.ts'
import { SandboxDriver } from '../../../../support/playground/sandbox-driver.ts'
import { itSampled, LONG } from '../../../../support/tiers/long-tests.ts'

const start = (seed = 1) => SandboxDriver.start(new SandboxActivity(seed))
const named = ({ clients, nodes }: SandboxState, name: string) =>
  [...clients, ...nodes].find((each) => each.name === name)
const consumer = (group: string, protocol: 'classic' | 'consumer' | 'share'): SandboxAction => ({
  kind: 'add-consumer',
  topic: 'orders',
  group,
  protocol,
})

describe('the sandbox', () => {
  it('does not affect the trace of a stage until its first action', () => {
    const [plain, attached] = [startStage(1), startStage(1)]
    const sandbox = new Sandbox(attached)
    for (let step = 0; step < 10; step += 1) {
      for (const { backend } of [plain, attached]) backend.world.runFor(300)
      sandbox.state()
    }
    const [left, right] = [plain, attached].map(({ backend }) => backend.world)
    expect(right!.trace.hash()).toBe(left!.trace.hash())
    expect(right!.scheduler.eventsRun).toBe(left!.scheduler.eventsRun)
  })

  itSampled([...OFFERED_FAULTS], 3)(
    'works again after $name has been repaired',
    async ({ name, targets }) => {
      const driver = await start()
      const { nodes, clients } = driver.state
      const broker = nodes.find(({ isController }) => !isController)!.name
      const names = { node: broker, machine: broker, client: clients[0]!.name, topic: 'orders' }
      await driver.run(2000)

      driver.act({ kind: 'inject', name, target: targets === 'cluster' ? 'all' : names[targets] })
      expect(driver.activity.stage.backend.fired.map(({ row }) => faultName(row.kind))).toEqual([
        name,
      ])
      await driver.run(8000)
      driver.act({ kind: 'repair' })
      await driver.run(8000)

      const { processed } = driver.state.groups[0]!
      await driver.until(({ groups }) => groups[0]!.processed > processed)
    },
  )

  it('shows the steps of a named fault, and rejects the wrong kind of target', async () => {
    const driver = await start()
    const inject = (name: string, target: string) => () =>
      driver.act({ kind: 'inject', name, target })
    expect(inject('wipe-disk', 'c1')).toThrow('c1 is a controller')
    expect(inject('client-kill', 'b1')).toThrow('"client-kill" applies only to clients')
    expect(inject('recreate-topic', 'absent')).toThrow('absent')

    inject('replace-broker', 'b2')()
    await driver.until(({ notice }) => notice?.text === 'Node 2 starts with an empty disk')

    inject('rack-failure', 'all')()
    expect(driver.state.notice?.text).toContain('the brokers have no broker.rack')
  })

  it('moves replicas and a leader to an added broker', async () => {
    const driver = await start()
    const frame = () => driver.activity.stage.observer.frame()
    driver.act({ kind: 'add-broker' })
    await driver.until(() => frame().nodes.some(({ id, isFenced }) => id === 4 && !isFenced))
    driver.act({ kind: 'add-partitions', topic: 'orders', partitions: 4 })
    await driver.until(({ topics }) => topics[0]!.partitions === 4)
    driver.act({ kind: 'reassign', topic: 'orders' })
    const first = () => frame().partitions.find(({ id }) => id === 'orders-0')!
    await driver.until(
      () =>
        first()
          .isr.toSorted((a, b) => a - b)
          .join() === '2,3,4',
    )
    driver.act({ kind: 'elect-preferred' })
    await driver.until(() => first().leader === 4)
    expect(driver.state.topics[0]).toMatchObject({ replicas: 3 })
    expect(driver.state.counts).toMatchObject({ lost: 0, duplicated: 0 })
  })

  it("sends the viewer's own record, and 20 records per second", async () => {
    const driver = await start()
    driver.act(set('producer-1', 'rate', '0'))
    driver.act({ kind: 'send', target: 'producer-1', key: '<b>é', value: 'mine' })
    await driver.run(1000)
    const { partitions } = driver.activity.stage.observer.frame()
    const cells = partitions.flatMap(({ replicas }) => replicas[0]!.log?.tail?.cells ?? [])
    expect(cells).toContainEqual(expect.objectContaining({ key: '<b>é', value: 'mine' }))
    const { ledger } = driver.activity.sandbox.counter
    const before = ledger.lastId
    driver.act(set('producer-1', 'rate', '20'))
    await driver.run(5010)
    expect(ledger.lastId - before).toBe(100)
  })

  it('runs every kind of group, and a removed consumer hands over without repeats', async () => {
    const driver = await start()
    driver.act(consumer('billing', 'consumer'), consumer('queue', 'share'))
    driver.act(set('consumer-1', 'commit', 'auto'), { kind: 'add-sink', topic: 'orders' })
    await driver.until(({ groups }) => groups.every(({ processed }) => processed > 10))
    driver.act({ kind: 'remove', target: 'consumer-1' }, { kind: 'remove', target: 'producer-1' })
    await driver.run(8000)
    const { counts, groups, clients } = driver.state
    const complete = { processed: counts.acknowledged, skipped: 0, repeated: 0 }
    expect(groups).toMatchObject([complete, { group: 'queue', repeated: 0 }, complete])
    expect(clients.map(({ name }) => name)).toEqual(['consumer-2', 'consumer-3', 'worker-1'])
    const frame = driver.activity.stage.observer.frame()
    expect(frame.groups.find(({ id }) => id === 'billing')).toMatchObject({ members: 1 })
    expect(frame.clients.map(({ id }) => id)).not.toContain('producer-1')
  })

  it('counts the records that a source sends again after its worker is killed', async () => {
    const driver = await start()
    driver.act({ kind: 'remove', target: 'producer-1' }, { kind: 'add-source', topic: 'orders' })
    await driver.until(({ counts }) => counts.acknowledged > 15)
    driver.act({ kind: 'kill', target: 'worker-1' }, { kind: 'start', target: 'worker-1' })
    await driver.until(({ counts }) => counts.duplicated > 0)
    expect(driver.state.counts.lost).toBe(0)
  })

  it('shows why the cluster rejected a request or a record', async () => {
    const driver = await start()
    driver.act({ kind: 'add-topic', topic: 'wide', partitions: 1, replicas: 5 })
    await driver.until(({ notice }) => notice?.isError === true)
    expect(driver.state.notice!.text).toMatch(
      /^The request to create topic wide failed: .*only 3 .* \(INVALID_REPLICATION_FACTOR\)\.$/,
    )
    driver.act(setTopic('min.insync.replicas', '3'), { kind: 'stop', target: 'b3' })
    await driver.until(
      (state) => named(state, 'producer-1')!.error?.includes('NOT_ENOUGH') === true,
    )
    await driver.until((state) => named(state, 'b3')!.process === 'stopped')
    driver.act({ kind: 'start', target: 'b3' })
    await driver.until((state) => named(state, 'producer-1')!.error === null)
  })

  it('ends each fault in the frames when it is repaired', async () => {
    const driver = await start()
    const faults = () => driver.activity.stage.observer.frame().faults.length
    driver.act({ kind: 'pause', target: 'b1' }, { kind: 'power-cut', target: 'b1' })
    driver.act({ kind: 'cut', target: 'b2', from: 'b3' }, { kind: 'pause', target: 'producer-1' })
    expect(faults()).toBe(3)
    expect(named(driver.state, 'b2')!.cuts).toEqual(['b3'])
    driver.act({ kind: 'wipe', target: 'b1' }, { kind: 'heal', target: 'b2' })
    expect(faults()).toBe(2)
    driver.act({ kind: 'repair' })
    expect(faults()).toBe(0)
    await driver.until(() => driver.activity.stage.backend.pending() === null)
  })

  it('shows no records on a wiped disk', async () => {
    const driver = await start()
    const logs = () =>
      driver.activity.stage.observer
        .frame()
        .partitions.flatMap(({ replicas }) => replicas.filter(({ broker }) => broker === 1))
        .flatMap(({ log }) => log ?? [])
    driver.act({ kind: 'kill', target: 'b1' })
    expect(logs()).not.toEqual([])
    driver.act({ kind: 'wipe', target: 'b1' })
    expect(logs()).toEqual([])
  })

  it('rejects an impossible action with its reason', async () => {
    const driver = await start()
    driver.act(set('producer-1', 'acks', '1'))
    const cases: readonly (readonly [SandboxAction, string])[] = [
      [set('producer-1', 'enable.idempotence', 'true'), 'requires acks=all'],
      [set('producer-1', 'rate', '1000'), 'rate must be one of "0", "1", "2", "5", "20", not'],
      [set('consumer-1', 'acks', '1'), 'consumer-1 has no setting "acks"'],
      [{ kind: 'kill', target: 'harness' }, 'There is no broker, controller or client "harness"'],
      [{ kind: 'start', target: 'b1' }, 'b1 is already running'],
      [{ kind: 'wipe', target: 'c1' }, 'c1 is a controller'],
      [{ kind: 'stop', target: 'producer-1' }, 'applies only to brokers and controllers'],
      [{ kind: 'cut', target: 'c1', from: 'controllers' }, 'There is no other machine'],
      [{ kind: 'add-producer', topic: 'nope' }, 'There is no topic "nope"'],
      [{ kind: 'add-topic', topic: 'orders', partitions: 1, replicas: 1 }, 'already exists'],
      [consumer('billing', 'share'), '"billing" is a consumer group'],
      [{ kind: 'run-test' }, 'This run has no action "run-test"'],
    ]
    for (const [action, message] of cases) expect(() => driver.act(action)).toThrow(message)
  })

  it.each<readonly [keyof typeof SANDBOX_LIMITS, initial: number, (n: number) => SandboxAction]>([
    ['brokers', 3, () => ({ kind: 'add-broker' })],
    ['topics', 1, (n) => ({ kind: 'add-topic', topic: `t${n}`, partitions: 1, replicas: 1 })],
    ['runningClients', 2, () => ({ kind: 'add-producer', topic: 'orders' })],
    ['groups', 1, (n) => consumer(`g${n}`, 'classic')],
    ['connectors', 0, () => ({ kind: 'add-source', topic: 'orders' })],
    ['workers', 0, () => ({ kind: 'add-worker' })],
  ])('limits its %s', async (limit, initial, action) => {
    const driver = await start()
    for (let count = initial; count < SANDBOX_LIMITS[limit]; count += 1) driver.act(action(count))
    expect(() => driver.act(action(99))).toThrow(`at most ${SANDBOX_LIMITS[limit]} `)
  })

  it.each([
    [{ kind: 'add-topic', topic: 't', partitions: 1e9, replicas: 1 }, 'an integer from 1 to 6'],
    [{ kind: 'add-producer', topic: '<script>' }, 'expected a letter or digit'],
    [{ kind: 'kill', target: 'leader(orders-0)' }, 'expected a letter or digit'],
    [{ kind: 'send', target: 'p', key: null, value: 'x'.repeat(101) }, 'at most 100 characters'],
    [{ kind: 'set', target: 'p', name: '__proto__', value: '' }, 'expected one of acks'],
    [{ kind: 'repair', target: 'b1' }, 'unknown field "target"'],
  ])('refuses a link with the action %j', (action, message) => {
    const actions = [[0, action as SandboxAction]] as const
    expect(() => decodeLink(encodeLink({ setup: { kind: 'sandbox' }, seed: 1, actions }))).toThrow(
      message,
    )
  })

  it('keeps the size of every log level', LONG, async () => {
    const driver = await start()
    const { tree } = driver.world.node('b1').disk
    const peakBytes = async (minutes: number): Promise<Map<string, number>> => {
      const peaks = new Map<string, number>()
      for (let step = 0; step < minutes * 12; step += 1) {
        await driver.run(5000)
        const files = Map.groupBy(tree.files(), ([path]) => /^(orders|__\w+)?/.exec(path)![0])
        for (const [name, each] of files) {
          const bytes = each.reduce((sum, [, file]) => sum + file.size, 0)
          peaks.set(name, Math.max(bytes, peaks.get(name) ?? 0))
        }
      }
      return peaks
    }
    const [early, late] = [await peakBytes(3), await peakBytes(3)]
    const logs = ['orders', '__consumer_offsets', '__cluster_metadata']
    expect(logs.filter((name) => late.get(name)! < 1.25 * early.get(name)!)).toEqual(logs)
  })
})
