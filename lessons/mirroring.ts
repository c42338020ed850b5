import { setTimeout as pause } from 'node:timers/promises'
import type { MirrorRow } from '../observer/model/mirror-state.ts'
import { linkClusters, startCluster, type Cluster, type ClusterLink } from '../fixture/index.ts'
import { present } from '../src/base/assert.ts'
import { trySend } from '../launch/app-client.ts'
import type { Round } from './runner/lesson.ts'
import { MirrorWatch } from './runner/mirror-watch.ts'
import { count, list, numbered } from './api/phrases.ts'
import type { LessonEnvironment } from './runner/environment.ts'

const TOPIC = 'orders'
const GROUP = 'billing'
const VIEW = ['mirror'] as const
const DELETED_RECORDS = 100
/** Lets the viewer see the lag grow. */
const SEND_INTERVAL_MS = 250

const ACKNOWLEDGED = 'They are acknowledged'
const REJECTED = 'They are rejected'

interface Setup {
  readonly env: LessonEnvironment
  readonly backup: Cluster
  readonly watch: MirrorWatch
}

export async function prepare(env: LessonEnvironment): Promise<readonly Round[]> {
  const backup = await env.own('the backup cluster', () => startCluster({ leaks: 'ignore' }))
  await env.createTopic(TOPIC)
  await env.produce(TOPIC, numbered('old', 1, DELETED_RECORDS))
  await env.k.admin.records.delete([{ topic: TOPIC, partition: 0, offset: DELETED_RECORDS }])
  const { k: primary, signal } = env
  const watch = new MirrorWatch({ primary, backup, topic: TOPIC, group: GROUP, signal })
  await watch.refresh()
  env.mirror = watch
  const rounds = [nameRound, offsetRound, checkpointRound, cutRound, crashRound, failoverRound]
  return rounds.map((round) => round({ env, backup, watch }))
}

function nameRound(setup: Setup): Round {
  const { env, backup, watch } = setup
  return {
    context:
      'Replicas do not help if a whole cluster is lost. MirrorMaker 2 consumes topics from one cluster and produces their records to another. Here it will mirror `orders` from the cluster `primary` to the cluster `backup`.',
    question: 'Which topic does it create on `backup` for the copies?',
    choices: [TOPIC, `primary.${TOPIC}`, `backup.${TOPIC}`],
    action: 'Start MirrorMaker',
    view: VIEW,
    explanation:
      "By default, a remote topic has the source cluster's alias as a prefix. The prefix separates copies from local records, and prevents a loop when two clusters mirror each other.",
    act: async () => {
      watch.link = await env.own('MirrorMaker', () =>
        linkClusters({ primary: env.k, backup }, { topics: [TOPIC], groups: [GROUP] }),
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
      await env.produce(TOPIC, numbered('order', 1, 4))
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
      await env.produce(TOPIC, numbered('order', 5, 7))
      await catchUp(setup)
      watch.cut()
      const producer = await env.client('shop').producer()
      const facts: string[] = []
      let isRejected = false
      for (const value of numbered('order', 8, 11)) {
        const error = await env.during(`${value} to be acknowledged`, async () => {
          await pause(SEND_INTERVAL_MS)
          return trySend(producer, { topic: TOPIC, acks: -1, messages: [{ value }] })
        })
        await watch.refresh()
        isRejected ||= error !== null
        facts.push(`${value}: ${error ?? 'acknowledged'}, lag ${watch.state().lag}`)
      }
      await producer.disconnect()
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
      await Promise.all(env.k.brokers.map((broker) => broker.kill()))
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
      '`billing` will fail over. The translated offset is committed on `backup`, and a consumer reads `primary.orders` from there to the end.',
    question: 'How many of the 11 orders are lost, and how many are processed twice?',
    choices: [cost(0, 0), cost(4, 0), cost(4, 2), cost(5, 6)],
    action: 'Move billing to backup',
    view: VIEW,
    explanation:
      'A failover loses the records that were not mirrored, unless the source cluster is recovered. It repeats the records that were processed after the last checkpoint. Monitor the replication lag, and make consumers idempotent.',
    act: async () => {
      const link = linkOf(setup)
      const { log } = watch.target.state
      await env.during('the translated offset to be committed', () => link.moveGroup(GROUP))
      await env.client('billing-2', backup).consumer({
        group: GROUP,
        topic: link.remoteTopic(TOPIC),
        onRecord: async ({ offset }) => void watch.target.processed.add(Number(offset)),
      })
      await env.until('billing to reach the end of the remote topic', async () => {
        await watch.refresh()
        return watch.target.state.committed === log?.end
      })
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

/** Runs a consumer that commits each record, and stops it after the record `last`. */
async function processOnPrimary({ env, watch }: Setup, last: string): Promise<void> {
  let isDone = false
  const { consumer } = await env.during(`${GROUP} to join`, () =>
    env.client('billing-1').consumer({
      group: GROUP,
      topic: TOPIC,
      autoCommit: false,
      onRecord: async ({ offset, value }, own) => {
        watch.source.processed.add(Number(offset))
        const next = String(Number(offset) + 1)
        await own.commitOffsets([{ topic: TOPIC, partition: 0, offset: next }])
        isDone = String(value) === last
        if (isDone) own.pause([{ topic: TOPIC }])
      },
    }),
  )
  await env.until(`${GROUP} to process ${last}`, () => isDone)
  await consumer.disconnect()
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
