import type { SettingState } from '../../model/lesson-state.ts'
import { numbered } from '../api/phrases.ts'
import type { Configs } from '../api/settings.ts'
import * as admin from './admin.ts'
import { locateConnector, putConnector, watchTasks } from './connectors.ts'
import {
  consume,
  consumeAndCommit,
  joinWithProtocol,
  poll,
  shareJobs,
  subscribe,
} from './consumers.ts'
import { comment, explain, show, type Fragment } from './fragment.ts'
import {
  ABORT_TRANSACTION,
  beginTransaction,
  compareAcks,
  createProducer,
  produce,
  seed,
  send,
  type Records,
} from './producers.ts'
import { assemble, type CodeSamples } from './program.ts'
import { writeReceipts, writeReceiptsOnce } from './receipts.ts'
import {
  connectRegistry,
  register,
  sendOrder,
  setCompatibility,
  type AvroField,
} from './registry.ts'
import { countClicks } from './streams.ts'

/** A round's program. It starts on an empty cluster, so it also does the work of earlier rounds. */
type Steps = readonly (Fragment | readonly Fragment[])[]

/** `chosen` merges the named groups of the lesson's settings. */
type LessonCode = (chosen: (...groups: readonly string[]) => Configs) => readonly Steps[]

const READER: Configs = { 'group.id': 'reader', 'auto.offset.reset': 'earliest' }

/** The student sees the shown fragments before predicting, so they must not state the outcome. */
const LESSON_CODE: Readonly<Record<string, LessonCode>> = {
  // A later lesson teaches `acks`. This one uses `all`, which is each client's default.
  records(chosen) {
    const topic = admin.createTopic('orders', { partitions: 3 })
    const alice = { topic: 'orders', partition: 0, key: 'alice', value: ['tea', 'cake', 'soup'] }
    const bob = { topic: 'orders', partition: 1, key: 'bob', value: 'pie' }
    const carol = { topic: 'orders', partition: 2, key: 'carol', value: 'rice' }
    const kitchen = consume('orders', chosen('consumer'), 'value')

    return [
      [topic, show(...produce({ ...alice, print: 'offset' }))],
      [topic, seed(alice), createProducer(), show(send({ ...bob, print: 'offset' }))],
      [topic, seed(alice, bob), show(...kitchen)],
      [topic, seed(alice, bob), createProducer(), show(send(carol)), kitchen],
    ]
  },

  keys(chosen) {
    const topic = admin.createTopic('orders', { partitions: 3 })
    const key = ['alice', 'bob', 'carol', 'frank']
    const order = (value: Records['value']): readonly Fragment[] =>
      produce({ topic: 'orders', key, value, print: 'partition' }, chosen('shop'))

    return [
      [topic, show(...order(numbered('ord', 1, 3)))],
      [topic, show(admin.growTopic('orders', 4), ...order('ord-4'))],
    ]
  },

  acks(chosen) {
    const topic = replicatedOrders(chosen('topic'))
    const producers = chosen('producers')

    return [
      [topic, show(describeTopic(chosen('topic')), compareAcks('big', producers))],
      [topic, show(compareAcks('ok', producers))],
      [topic, seed(orders(['ok-0', 'ok-1', 'ok-all'])), show(...consume('orders', READER))],
    ]
  },

  isr(chosen) {
    const setup = [replicatedOrders(chosen('topic')), ...seed(orders(['ord-1', 'ord-2']))]
    const note = describeTopic(chosen('topic'))
    const write = (key: string): readonly Fragment[] => tryProduce(orders(key), chosen('shop'))

    return [
      [setup, show(note, ...write('ord-3'))],
      [setup, show(note, ...write('ord-4'))],
      [setup, show(admin.describePartition('orders')), write('ord-5')],
    ]
  },

  failover(chosen) {
    const setup = [replicatedOrders(chosen('topic')), ...seed(orders(numbered('safe', 1, 3)))]

    return [
      [setup, show(...tryProduce(orders(['risk-1', 'risk-2']), chosen('hasty-shop')))],
      [setup, show(...produce({ ...orders('new-1'), print: 'offset' }, chosen('shop')))],
    ]
  },

  'unclean-election'(chosen) {
    const topic = admin.createTopic('orders', { replicas: 2, configs: chosen('topic') })
    const alice = { topic: 'orders', key: 'alice', value: ['old-1', 'old-2'] }
    const bob = { topic: 'orders', key: 'bob', value: ['new-1', 'new-2'] }

    return [
      [topic, seed(alice), show(...tryProduce(bob, chosen('producer')))],
      [show(topic), seed(alice, bob), show(admin.describePartition('orders'))],
      [topic, seed(alice, bob), show(...consume('orders', READER, 'value'))],
    ]
  },

  controller: (chosen) => [
    show(admin.tryCreateTopic('orders', chosen('admin'))),
    show(admin.describeQuorum()),
    show(admin.tryCreateTopic('payments', chosen('admin'))),
  ],

  groups(chosen) {
    const records = ['alice', 'bob', 'carol'].map((key, partition) => ({
      ...orders(key),
      partition,
    }))
    const member = [
      admin.createTopic('orders', { partitions: 3 }),
      seed(...records),
      show(comment('Every member runs the same code.'), ...consume('orders', chosen('consumers'))),
    ]

    return [member, member]
  },

  'consumer-protocol'(chosen) {
    const topic = admin.createTopic('orders', { partitions: 3 })
    const member = [topic, show(...joinWithProtocol('orders', chosen('consumer')))]

    return [member, member]
  },

  offsets(chosen) {
    const read = (group: string): readonly Fragment[] =>
      show(...consumeAndCommit('orders', { 'group.id': group, ...chosen(group) }))

    return [
      [filledOrders(4), read('billing')],
      [filledOrders(4), admin.setOffset('billing', 'orders', 4), read('shipping')],
      [filledOrders(6), admin.setOffset('billing', 'orders', 4), read('billing')],
    ]
  },

  lag(chosen) {
    const committed = admin.setOffset('billing', 'orders', 2)
    const more: Records = { ...orders(numbered('ord', 3, 6)), print: 'offset' }

    return [
      [filledOrders(2), committed, show(...produce(more))],
      [filledOrders(6), committed, show(...consume('orders', chosen('billing-1')))],
      [filledOrders(6), committed, show(...consumeAndCommit('orders', chosen('billing-1')))],
    ]
  },

  'share-groups'(chosen) {
    const round = (key: Records['key'], badKey?: string): Steps => [
      admin.createTopic('jobs'),
      admin.shareFromStart('printers'),
      seed({ topic: 'jobs', key, value: 'print' }),
      show(...shareJobs(chosen('printers'), badKey)),
    ]

    return [round(['memo', 'map', 'menu']), round('jam', 'jam'), round('boom')]
  },

  idempotence: (chosen) =>
    ['till', 'safe-till'].map((client, index) => [
      admin.createTopic('payments'),
      show(...tryProduce(payments(`pay-${index + 1}`), chosen(client, 'producers'))),
    ]),

  transactions(chosen) {
    const setup = [admin.createTopic('payments'), ...seed(payments('cash-1'))]
    const open = [
      createProducer(chosen('checkout')),
      beginTransaction(payments(['txn-1', 'txn-2'])),
    ]
    const cash = send(payments('cash-2'), 'setup')
    const audit = subscribe('payments', { 'group.id': 'audit', ...chosen('audit') })

    return [
      [setup, show(...open), cash, show(audit), poll({})],
      [setup, open, cash, show(ABORT_TRANSACTION, audit, poll({}))],
    ]
  },

  delivery(chosen) {
    const topics = [admin.createTopic('payments'), admin.createTopic('receipts')]
    const setup = [...topics, ...seed(payments(numbered('pay', 1, 3)))]
    const apps = chosen('apps')

    return [
      [setup, writeReceipts(apps, 'before')],
      [setup, writeReceipts(apps, 'after')],
      [setup, writeReceiptsOnce(apps, chosen('apps in round 3'), chosen('receipt reader'))],
    ]
  },

  retention(chosen) {
    const topic = admin.createTopic('clicks', { configs: chosen('topic') })
    const alice = { topic: 'clicks', key: 'alice', value: ['home', 'shop', 'cart', 'pay'] }
    const bob = { topic: 'clicks', key: 'bob', value: 'help' }
    const reporter = consume('clicks', chosen('consumer'), 'value')

    return [
      [show(topic), createProducer(), show(send({ ...alice, print: 'offset' }))],
      [topic, seed(alice, bob), admin.setOffset('reports', 'clicks', 1), show(...reporter)],
    ]
  },

  compaction(chosen) {
    const topic = admin.createTopic('addresses', { configs: chosen('topic') })
    const keys = ['alice', 'carol', 'bob', 'alice', 'bob', 'alice']
    const cities = ['Oslo', 'Cairo', 'Lima', 'Rome', 'Delhi', 'Tokyo']
    const moves = cities.map((value, index) => ({ topic: 'addresses', key: keys[index], value }))

    return [
      [show(topic), seed(...moves)],
      [topic, seed(...moves), show(...produce({ topic: 'addresses', key: 'bob', value: null }))],
    ]
  },

  schemas(chosen) {
    const item: AvroField = ['item', 'String']
    const currency: AvroField = ['currency', 'String', 'EUR']
    const v1: readonly AvroField[] = [item, ['price', 'Int']]
    const v2: readonly AvroField[] = [...v1, currency]
    const v3: readonly AvroField[] = [item, ['price', 'Long'], currency]

    const { compatibility = '' } = chosen('subject')
    const setup = [admin.createTopic('orders'), connectRegistry()]
    const at = (fields: readonly AvroField[]): readonly Fragment[] => [
      ...setup,
      setCompatibility(compatibility),
      register('current', fields),
    ]
    const evolve = (fields: readonly AvroField[]): readonly Fragment[] =>
      show(explain(`The subject's level is ${compatibility}.`, register('next', fields)))

    return [
      [at(v1), sendOrder({ item: 'tea', price: 4 })],
      [at(v1), evolve([...v1, ['currency', 'String']])],
      [at(v1), evolve(v2)],
      [at(v2), sendOrder({ item: 'coffee', price: 5, currency: 'USD' })],
      [at(v2), evolve(v3)],
      [
        setup,
        show(setCompatibility('FORWARD')),
        register('current', v3),
        show(register('next', [...v3, ['customer', 'String']])),
      ],
    ]
  },

  connect(chosen) {
    const configs = chosen('connector')
    const topic = admin.createTopic('numbers', { partitions: Number(configs['tasks.max']) })
    const url = show(locateConnector('counter'))
    const create = putConnector({
      'connector.class': 'SchemaSourceConnector',
      'num.messages': '1000000',
      ...configs,
    })

    return [
      [topic, url, show(create), watchTasks()],
      [topic, url, create, show(watchTasks())],
    ]
  },

  windows: (chosen) =>
    (['uncached', 'short', 'long', 'suppressed'] as const).map((run) =>
      countClicks(run, chosen('windows'), chosen(run === 'long' ? 'round 3' : 'rounds 1, 2 and 4')),
    ),

  mirroring(chosen) {
    const { 'replication.policy.class': policy = '' } = chosen('MirrorMaker')
    const remoteTopic = policy === 'IdentityReplicationPolicy' ? 'orders' : 'primary.orders'
    const note = `MirrorMaker runs in its own process, here with ${policy}. This client is connected to backup.`

    const topic = admin.createTopic('orders')
    const range = (first: number, last: number): Records => ({
      topic: 'orders',
      value: numbered('order', first, last),
    })
    const bill = (name: string): readonly Fragment[] =>
      show(...consumeAndCommit(name, { ...READER, ...chosen('consumer') }, 'value'))

    return [
      show(explain(note, admin.listMirroredTopics())),
      [topic, show(...tryProduce(range(1, 4), chosen('producer')))],
      [topic, seed(range(1, 4)), bill('orders')],
      [topic, show(...tryProduce(range(8, 11), chosen('producer')))],
      [topic, seed(range(1, 6)), admin.setOffset('billing', 'orders', 4), bill('orders')],
      [show(admin.translateOffsets('billing', policy)), bill(remoteTopic)],
    ]
  },
}

/** Returns the code of a built-in lesson's round, and undefined for any other round. */
export function builtInCode(
  lesson: string,
  settings: readonly SettingState[],
  roundIndex: number,
): CodeSamples | undefined {
  if (!Object.hasOwn(LESSON_CODE, lesson)) return undefined

  const rounds = LESSON_CODE[lesson]?.((...groups) => {
    const selected = settings.filter(({ client }) => groups.includes(client))
    return Object.fromEntries(selected.map(({ name, value }) => [name, value]))
  })
  const steps = rounds?.[roundIndex]

  return steps && assemble([admin.ADMIN, ...steps.flat()])
}

function orders(key: Records['key']): Records {
  return { topic: 'orders', key, value: 'order' }
}

function payments(key: Records['key']): Records {
  return { topic: 'payments', key, value: '$10' }
}

function tryProduce(records: Records, configs: Configs): readonly Fragment[] {
  return produce({ ...records, print: 'outcome' }, configs)
}

function replicatedOrders(configs: Configs): Fragment {
  return admin.createTopic('orders', { replicas: 3, configs })
}

function filledOrders(count: number): readonly Fragment[] {
  return [admin.createTopic('orders'), ...seed(orders(numbered('ord', 1, count)))]
}

function describeTopic(configs: Configs): Fragment {
  const entries = Object.entries(configs).map(([name, value]) => `${name}=${value}`)
  return comment(`The topic has ${entries.join(' and ')}.`)
}
