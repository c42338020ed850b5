// A partition has a stall if, and only if, its records no longer get from producer to consumer.
import { expect, it } from 'vitest'
import type { SandboxAction } from '../../../../teaching/model/sandbox.ts'
import { SandboxActivity } from '../../../../teaching/playground/sandbox/sandbox-activity.ts'
import { AlterOperation, ConfigResourceType } from '../../../../src/client/index.ts'
import { simulateEnvironment } from '../../../support/lessons/play-lesson.ts'
import { SandboxDriver } from '../../../support/playground/sandbox-driver.ts'
import { LONG } from '../../../support/tiers/long-tests.ts'

const TOPIC = { name: 'orders', replicas: [[1, 2, 3]], configs: { 'min.insync.replicas': '2' } }

const kill = (target: string): SandboxAction => ({ kind: 'kill', target })
const pause = (target: string): SandboxAction => ({ kind: 'pause', target })
const start = (target: string): SandboxAction => ({ kind: 'start', target })
const cut = (target: string, from: string): SandboxAction => ({ kind: 'cut', target, from })

const ONLY_STALE_REPLICA = [kill('b3'), 5000, kill('b1'), kill('b2'), 5000, start('b3'), 4000]

/** A number is a wait in milliseconds. */
const CASES: [steps: (SandboxAction | number)[], stall: string | null][] = [
  [[kill('c1'), 5000], null],
  [[kill('b1'), 10_000], null],
  [[cut('b2', 'b3'), 2000], null],
  [[kill('b1')], 'broker 1, is down, and the controller has not elected another yet'],
  [[pause('b1')], 'broker 1, is paused'],
  [[kill('c1'), kill('b1'), 8000], 'no election is possible because the controller is down'],
  [[kill('c1'), kill('b2'), 10_000], 'broker 2, which is down but cannot leave the ISR'],
  [[cut('b1', 'b3')], 'broker 3, which is cut off'],
  [[kill('b2'), kill('b3'), 5000], 'Only 1 replica is in sync and min.insync.replicas is 2'],
  [[kill('b1'), kill('b2'), kill('b3'), 5000], 'no broker with a replica is running'],
  [ONLY_STALE_REPLICA, 'electing broker 3 could lose records'],
  [[cut('c1', 'brokers'), 8000], null],
  [[kill('b2'), 6000, cut('c1', 'brokers'), 8000], null],
  [[cut('c1', 'brokers'), 8000, kill('b2')], 'brokers 1 and 3 cannot reach the controller'],
  [[cut('b1', 'c1'), 4000], 'No producer has switched to the new leader, broker 2'],
  [[cut('b1', 'producer-1')], 'cut off from every producer of'],
  [[cut('b1', 'consumer-1')], 'cut off from every consumer of'],
]

it.for(CASES)('explains a partition after %j', LONG, async ([steps, expected]) => {
  // A consumer that waits for its commits would also depend on the offsets topic.
  const sandbox = new SandboxActivity(1, { topic: TOPIC, consumer: { commit: 'none' } })
  const driver = await SandboxDriver.start(sandbox)
  const frame = () => driver.activity.stage.observer.frame()
  const received = () => frame().clients.find(({ id }) => id === 'consumer-1')!.received!.count

  for (const step of [...steps, 700]) {
    if (typeof step === 'number') await driver.run(step)
    else driver.act(step)
  }
  const before = received()
  await driver.run(1200)

  const { stall } = frame().partitions.find(({ id }) => id === 'orders-0')!
  expect(stall ?? '').toMatch(expected ?? /^$/)
  expect(received() > before).toBe(expected === null)
})

it.for<[seed: number, actions: SandboxAction[], stall: string]>([
  [
    34,
    [{ kind: 'stop', target: 'b2' }, cut('b1', 'brokers'), cut('b1', 'c1'), cut('b1', 'b3')],
    'Metadata requests from producer-1 get LEADER_NOT_AVAILABLE from broker 3.',
  ],
  [
    48,
    [pause('b2'), pause('b1')],
    'Produce requests from producer-1 get no response from broker 1, and the leader is now broker 3.',
  ],
])(
  "explains a stall that a producer's metadata causes, seed %i",
  LONG,
  async ([seed, actions, expected]) => {
    const topic = { ...TOPIC, configs: { 'min.insync.replicas': '1' } }
    const sandbox = new SandboxActivity(seed, { topic, consumer: { commit: 'none' } })
    const driver = await SandboxDriver.start(sandbox)
    const stall = () =>
      sandbox.stage.observer.frame().partitions.find(({ id }) => id === 'orders-0')!.stall

    for (const action of actions) {
      driver.act(action)
      await driver.run(18_000)
    }
    expect(stall()).toBe(expected)

    driver.act({ kind: 'repair' })
    await driver.run(10_000)
    expect(stall()).toBeUndefined()
  },
)

it('blames the quorum if too few controllers run to elect a leader', LONG, async () => {
  const { env, host, run, idle } = simulateEnvironment(1, { controllers: 3 })
  await run(async () => {
    const { leader } = await env.createTopic('t')
    const controllers = (await env.nodes()).filter(({ isBroker }) => !isBroker)
    for (const { id } of controllers.slice(1)) await env.kill(id)
    await env.kill(leader)
  })
  await idle(6000)

  expect(host.stage.observer.frame().partitions.find(({ id }) => id === 't-0')).toMatchObject({
    leader: 1,
    stall: expect.stringContaining('the running controllers are not a majority'),
  })
})

it('says that an unclean election is pending once the topic allows it', LONG, async () => {
  const { env, host, run } = simulateEnvironment()
  const stall = () => host.stage.observer.frame().partitions.find(({ id }) => id === 't-0')?.stall
  await run(async () => {
    await env.createTopic('t', { replicas: 2 })
    await env.stop(2)
    await env.stop(1)
    await env.start(2)
    await env.admin.configs.alter({ type: ConfigResourceType.TOPIC, name: 't' }, [
      { name: 'unclean.leader.election.enable', operation: AlterOperation.SET, value: 'true' },
    ])
  })
  expect(stall()).toContain('holds an unclean election at its next check')

  await run(() => env.partition('t'))
  expect(stall()).toBeUndefined()
})
