import type { MirrorRow } from '../../../dashboard/model/index.ts'
import {
  linkClusters,
  startCluster,
  type Cluster,
  type ClusterLink,
} from '../../../fixture/index.ts'
import type { Producer } from '../../../src/client/index.ts'
import { present } from '../../../src/base/assert.ts'
import { MirrorWatch } from './mirror-watch.ts'
import { count, list, numbered } from '../api/phrases.ts'
import type { LessonEnvironment } from '../api/environment.ts'
import { LessonClient } from '../api/lesson-client.ts'
import type { ChosenSettings } from '../api/settings.ts'
import { defineLesson, type Lesson, type Round } from '../api/lesson.ts'
import { findLesson, LESSONS } from '../catalogue.ts'
import { fixtureOf, processOf } from '../runner/fixture-host.ts'

const TOPIC = 'orders'
const GROUP = 'billing'
const VIEW = ['mirror'] as const
const DELETED_RECORDS = 100

const ACKNOWLEDGED = 'They are acknowledged'
const REJECTED = 'They are rejected'

const SETTINGS = {
  MirrorMaker: {
    'replication.policy.class': ['DefaultReplicationPolicy', 'IdentityReplicationPolicy'],
    'offset.lag.max': '0',
  },
  producer: { acks: 'all' },
  consumer: { 'group.id': GROUP, 'enable.auto.commit': 'false' },
} as const

interface Setup {
  readonly env: LessonEnvironment
  readonly settings: ChosenSettings<typeof SETTINGS>
  readonly producer: Producer
  readonly backup: Cluster
  readonly watch: MirrorWatch
}

export const mirroring: Lesson = defineLesson({
  ...findLesson('mirroring', LESSONS),
  settings: SETTINGS,
  async prepare(env, settings) {
    const host = fixtureOf(env)
    const backup = await env.during('the backup cluster to start', () =>
      host.own(() => startCluster({ leaks: 'ignore' })),
    )
    await env.createTopic(TOPIC)
    const producer = env.client('shop').producer(settings.producer)
    await env.send(producer, TOPIC, records('old', 1, DELETED_RECORDS))
    await env.admin.records.delete([{ topic: TOPIC, partition: 0, offset: DELETED_RECORDS }])
    const { k: primary, signal } = host
    const watch = new MirrorWatch({ primary, backup, topic: TOPIC, group: GROUP, signal })
    await watch.refresh()
    host.exhibits = () => [{ id: 'mirror', view: 'mirror', mirror: watch.state() }]
    const rounds = [nameRound, offsetRound, checkpointRound, cutRound, crashRound, failoverRound]
    return rounds.map((round) => round({ env, settings, producer, backup, watch }))
  },
})

function nameRound(setup: Setup): Round {
  const { env, backup, watch } = setup
  return {
    context:
      'Replicas do not help if a whole cluster is lost. MirrorMaker will mirror `orders` from the cluster `primary` to the cluster `backup`.',
    question: 'Which topic does it create on `backup` for the copies?',
    choices: [TOPIC, `primary.${TOPIC}`, `backup.${TOPIC}`],
    action: 'Start MirrorMaker',
    view: VIEW,
    explanation:
      "By default, a remote topic has the source cluster's alias as a prefix. The prefix separates copies from local records, and prevents a loop when two clusters mirror each other. `IdentityReplicationPolicy` keeps the name, so it suits only mirroring in one direction.",
    act: async () => {
      await env.step('MirrorMaker starts')
      const host = fixtureOf(env)
      const { MirrorMaker: chosen } = setup.settings
      const policy = `org.apache.kafka.connect.mirror.${chosen['replication.policy.class']}`
      const properties = { ...chosen, 'replication.policy.class': policy }
      const options = { topics: [TOPIC], groups: [GROUP], properties }
      watch.link = await env.during('MirrorMaker to start', () =>
        host.own(() => linkClusters({ primary: host.k, backup }, options)),
      )
      await catchUp(setup)
      const others = (await backup.admin.listTopics())
        .map(({ name }) => name)
        .filter((name) => name.endsWith('.internal'))
      return {
        answer: watch.target.state.log?.topic ?? 'No topic',
        facts: [`MirrorMaker keeps its own state in these topics: ${list(others.sort())}`],
      }
    },
  }
}

function offsetRound(setup: Setup): Round {
  const { env, watch } = setup
  return {
    context:
      '`orders` once had 100 records, which were deleted before mirroring began. A producer will now send four orders, and `order-1` gets offset 100 on `primary`.',
    question: 'Which offset does `order-1` get on `backup`?',
    choices: ['Offset 0', 'Offset 100'],
    action: 'Send 4 orders',
    view: VIEW,
    explanation:
      'MirrorMaker is an ordinary producer, so the target assigns its own offsets, and its log never had the deleted records. The partition, key, value, headers and timestamp are preserved. Compaction, transaction markers and duplicates also shift offsets, so the difference is not constant in general.',
    act: async () => {
      await env.step('The producer sends order-1 to order-4')
      await env.send(setup.producer, TOPIC, records('order', 1, 4))
      await catchUp(setup)
      const orders = watch.rows().filter(({ value }) => /^order-[14]$/.test(value ?? ''))
      const offset = orders[0]?.copy?.offset
      return {
        answer: offset === undefined ? 'No offset' : `Offset ${offset}`,
        facts: orders.map(
          ({ value, original, copy }) =>
            `${value}: offset ${original.offset} on primary, ${copy?.offset ?? 'none'} on backup`,
        ),
      }
    },
  }
}

function checkpointRound(setup: Setup): Round {
  return {
    context:
      "The group `billing` will process the four orders on `primary` and commit offset 104. MirrorMaker then writes a checkpoint to `backup`, with the group's position in the remote topic.",
    question: 'At which offset would `billing` resume on `backup`?',
    choices: ['Offset 0', 'Offset 4', 'Offset 104'],
    action: 'Process and commit',
    view: VIEW,
    explanation:
      'An offset sync pairs the source and target offsets of one record, and MirrorMaker translates a committed offset with the nearest earlier sync. Here every record has a sync, so the result is exact. By default syncs are about 100 records apart, so a consumer may repeat records, but never skips one.',
    act: async () => {
      await processOnPrimary(setup, 'order-4')
      await catchUp(setup)
      const { source, checkpoint } = setup.watch.state()
      const facts = [`billing committed offset ${source.committed} on primary.`]
      if (checkpoint === null) return { answer: 'There is no checkpoint', facts }
      const { upstreamOffset, offset } = checkpoint
      facts.push(`The checkpoint translates offset ${upstreamOffset} to ${offset}.`)
      return { answer: `Offset ${offset}`, facts }
    },
  }
}

function cutRound(setup: Setup): Round {
  const { env, watch } = setup
  return {
    context:
      'Three more orders will be mirrored, and then the network between the clusters fails. After that, the producer sends four orders to `primary` with `acks=all`.',
    question: 'What happens to the orders that are sent while the link is cut?',
    choices: [ACKNOWLEDGED, REJECTED, 'They wait for the link'],
    action: 'Cut the link and send',
    view: VIEW,
    explanation:
      "Mirroring is asynchronous. `acks=all` waits for the ISR of the producer's own cluster, and MirrorMaker is only a consumer there. The replication lag grows until the link is restored and MirrorMaker catches up.",
    act: async () => {
      await env.step('The producer sends order-5 to order-7')
      await env.send(setup.producer, TOPIC, records('order', 5, 7))
      await catchUp(setup)
      await env.step('The link between the clusters is cut')
      watch.cut()
      const facts: string[] = []
      let isRejected = false
      for (const value of numbered('order', 8, 11)) {
        await env.step(`The producer sends ${value}`)
        const error = await env.trySend(setup.producer, TOPIC, { value })
        await watch.refresh()
        isRejected ||= error !== null
        facts.push(`${value}: ${error ?? 'acknowledged'}, lag ${watch.state().lag}`)
      }
      return { answer: isRejected ? REJECTED : ACKNOWLEDGED, facts }
    },
  }
}

function crashRound(setup: Setup): Round {
  const { env, watch } = setup
  return {
    context:
      'The link is still cut. `billing` will process `order-5` and `order-6`, and commit offset 106. Then every broker of `primary` crashes.',
    question: 'Which offset does the checkpoint on `backup` contain afterwards?',
    choices: ['Offset 4', 'Offset 6', 'Offset 7'],
    action: 'Commit, then kill primary',
    view: VIEW,
    explanation:
      'Checkpoints are asynchronous too, and MirrorMaker could not read the new commit. By default it emits them once a minute, so they also lag on a healthy link. They are stored on the target, so they survive the loss of the source.',
    act: async () => {
      await processOnPrimary(setup, 'order-6')
      await watch.refresh()
      await env.step('Every broker of primary is killed')
      await Promise.all(fixtureOf(env).k.brokers.map((broker) => broker.kill()))
      await watch.refresh()
      const { source, checkpoint } = watch.state()
      const facts = [`billing committed offset ${source.committed} on primary.`]
      if (checkpoint === null) return { answer: 'There is no checkpoint', facts }
      facts.push(`The last commit that MirrorMaker read is offset ${checkpoint.upstreamOffset}.`)
      return { answer: `Offset ${checkpoint.offset}`, facts }
    },
  }
}

function failoverRound(setup: Setup): Round {
  const { env, backup, watch } = setup
  return {
    context:
      '`billing` will fail over. The translated offset is committed on `backup`, and a consumer reads the remote topic from there to the end.',
    question: 'How many of the 11 orders are lost, and how many are processed twice?',
    choices: [cost(0, 0), cost(4, 0), cost(4, 2), cost(5, 6)],
    action: 'Move billing to backup',
    view: VIEW,
    explanation:
      'A failover loses the records that were not mirrored, unless the source cluster is recovered. It repeats the records that were processed after the last checkpoint. Monitor the replication lag, and make consumers idempotent.',
    act: async () => {
      const link = linkOf(setup)
      const { log } = watch.target.state
      await env.step(`${GROUP} moves to backup`)
      await env.during('the translated offset to be committed', () => link.moveGroup(GROUP))
      const failure = Promise.withResolvers<never>()
      const client = new LessonClient('billing-2', processOf(backup, 'billing-2'), failure.reject)
      await fixtureOf(env).own(async () => ({ stop: async () => client.kill() }))
      consumeAndCommit(setup, client, link.remoteTopic(TOPIC), watch.target.processed)
      const finished = env.until('billing to reach the end of the remote topic', async () => {
        await watch.refresh()
        return watch.target.state.committed === log?.end
      })
      await Promise.race([finished, failure.promise])
      const rows = watch.rows()
      const lost = rows.filter(({ original, copy }) => !original.isProcessed && !copy?.isProcessed)
      const twice = rows.filter(({ original, copy }) => original.isProcessed && copy?.isProcessed)
      return {
        answer: cost(lost.length, twice.length),
        facts: [
          `billing read the offsets ${list(watch.target.processed)} on backup.`,
          `Processed twice: ${valuesOf(twice)}`,
          `Never processed: ${valuesOf(lost)}`,
        ],
      }
    },
  }
}

/** Runs a consumer until it has processed the record `last`. */
async function processOnPrimary(setup: Setup, last: string): Promise<void> {
  const { env, watch } = setup
  await env.step(`${GROUP} processes the orders up to ${last}`)
  const client = env.client('billing-1')
  const isDone = consumeAndCommit(setup, client, TOPIC, watch.source.processed, last)
  // The handler ignores the records after `last`, so the next consumer does not repeat them.
  env.host.counter.exempt(GROUP)
  await env.until(`${GROUP} to process ${last}`, isDone)
  await env.during(`${GROUP} to stop`, () => client.stop())
}

/** Commits each record that it processes. The result tells whether it has processed `last`. */
function consumeAndCommit(
  { settings }: Setup,
  client: LessonClient,
  topic: string,
  processed: Set<number>,
  last?: string,
): () => boolean {
  let isDone = false
  const configs = { ...settings.consumer, 'auto.offset.reset': 'earliest' }
  client.consume(topic, configs, {
    onRecord: async ({ partition, offset, value }, consumer) => {
      if (isDone) return
      processed.add(offset)
      await consumer.commitSync([{ topic, partition, offset: offset + 1 }])
      isDone = value === last
    },
  })
  return () => isDone
}

function records(prefix: string, first: number, last: number): readonly { value: string }[] {
  return numbered(prefix, first, last).map((value) => ({ value }))
}

async function catchUp(setup: Setup): Promise<void> {
  await setup.env.during('MirrorMaker to catch up', () => linkOf(setup).caughtUp())
  await setup.watch.refresh()
}

function linkOf({ watch }: Setup): ClusterLink {
  return present(watch.link, 'the link, which the first round starts')
}

function cost(lost: number, twice: number): string {
  return `${count(lost, 'order')} lost, ${twice} processed twice`
}

function valuesOf(rows: readonly MirrorRow[]): string {
  return list(rows.map(({ value }) => value))
}
