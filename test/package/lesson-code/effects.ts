import { expect } from 'vitest'
import type { CodeLanguage } from '../../../teaching/model/round-code.ts'
import { partitionOfKey } from '../../../src/wire/murmur2.ts'
import type { ApiName } from '../../../src/wire/request.ts'
import { numbered } from '../../../teaching/lessons/api/phrases.ts'

/** What a round's program must print, and what it must leave in the cluster. */
export interface Effect {
  /** The lines, or an asymmetric matcher for them. */
  readonly output: unknown
  /** The committed records of each topic as `key=value`, by partition and offset. */
  readonly records?: Readonly<Record<string, unknown>>
  /** The group, and the offset that it has committed for its only partition. */
  readonly committed?: readonly [group: string, offset: number]
  /** Requests that the program must have sent. */
  readonly apis?: readonly ApiName[]
  /** The topic that must have the configs of the lesson's settings group `topic`. */
  readonly configured?: string
  /** The fields of the subject's latest schema. */
  readonly schema?: string
  /**
   * `probe` keeps sending records to `orders` until the program prints one, which shows that a
   * consumer without other output is reading.
   */
  readonly given?: 'probe' | 'lost response'
}

type Effects = (values: Readonly<Record<string, string>>, language: CodeLanguage) => Effect[]

const OK = 'success'
const matching = (pattern: RegExp): unknown => expect.stringMatching(pattern)
const satisfying = (check: (lines: string[]) => boolean): unknown => expect.toSatisfy(check)
const unordered = (...expected: string[]) =>
  satisfying((lines) => lines.toSorted().join() === expected.toSorted().join())
const repeat = (count: number, line: unknown) => Array.from({ length: count }, () => line)
const from = (offset: number, texts: readonly string[]) =>
  texts.map((text, index) => `${offset + index} ${text}`)
const orders = (...keys: string[]) => ({ orders: keys.map((key) => `${key}=order`) })

export const EFFECTS: Readonly<Record<string, Effects>> = {
  records(values) {
    const stored = ['alice=tea', 'alice=cake', 'alice=soup', 'bob=pie', 'carol=rice']
    const read = (...more: string[]): Effect =>
      values['consumer.auto.offset.reset'] === 'latest'
        ? { given: 'probe', output: [] }
        : { output: unordered('0 tea', '1 cake', '2 soup', '0 pie', ...more) }

    return [
      { output: ['0', '1', '2'], records: { orders: stored.slice(0, 3) } },
      { output: ['0'], records: { orders: stored.slice(0, 4) } },
      read(),
      { ...read('0 rice'), records: { orders: stored } },
    ]
  },

  keys(values) {
    const hash = (count: number) =>
      ['alice', 'bob', 'carol', 'frank'].map((key) => `${partitionOfKey(Buffer.from(key), count)}`)
    const hashed = [...hash(3), ...hash(3), ...hash(3)]

    if (values['shop.partitioner.ignore.keys'] === 'false') {
      return [{ output: hashed }, { output: hash(4) }]
    }

    return [
      { output: satisfying((lines) => lines.length === 12 && lines.join() !== hashed.join()) },
      { output: repeat(4, matching(/^[0-3]$/)), apis: ['CreatePartitions'] },
    ]
  },

  acks(values) {
    const fits = values['topic.max.message.bytes'] === '5000'
    const small = ['ok-0', 'ok-1', 'ok-all']

    return [
      {
        output: [OK, ...repeat(2, fits ? OK : matching(/large/i))],
        records: { orders: repeat(fits ? 3 : 0, matching(/^big-\w+=x{2000}$/)) },
      },
      { output: repeat(3, OK), records: { orders: unordered(...orders(...small).orders) } },
      { output: from(0, small) },
    ]
  },

  isr: () => [
    { output: [OK], records: orders('ord-1', 'ord-2', 'ord-3'), configured: 'orders' },
    { output: [OK], records: orders('ord-1', 'ord-2', 'ord-4') },
    { output: [matching(/^[1-3]$|id: [1-3]/), '3', OK] },
  ],

  failover: () => [
    { output: [OK, OK], records: orders(...numbered('safe', 1, 3), 'risk-1', 'risk-2') },
    { output: ['3'], records: orders(...numbered('safe', 1, 3), 'new-1') },
  ],

  'unclean-election': () => [
    {
      output: [OK, OK],
      records: { orders: ['alice=old-1', 'alice=old-2', 'bob=new-1', 'bob=new-2'] },
    },
    { output: [matching(/^[1-3]$|id: [1-3]/), '2'], configured: 'orders' },
    { output: from(0, ['old-1', 'old-2', 'new-1', 'new-2']) },
  ],

  controller(values, language) {
    // A busy machine can exceed the short timeout.
    const create = (topic: string): Effect =>
      values['admin.default.api.timeout.ms'] === '500'
        ? { output: [matching(/^success$|timed? ?out/i)] }
        : { output: [OK], records: { [topic]: [] } }
    const quorum = [matching(/^leader [1-3], epoch \d+$/)]
    const brokers = unordered('broker 1', 'broker 2', 'broker 3')

    return [
      create('orders'),
      { output: language === 'java' ? quorum : brokers },
      create('payments'),
    ]
  },

  groups() {
    const member: Effect = { output: unordered('0 alice', '0 bob', '0 carol'), apis: ['JoinGroup'] }
    return [member, member]
  },

  'consumer-protocol'(values) {
    const isClassic = values['consumer.group.protocol'] === 'classic'
    const apis: ApiName[] = [isClassic ? 'JoinGroup' : 'ConsumerGroupHeartbeat']
    const member: Effect = { given: 'probe', output: [], apis }

    return [member, member]
  },

  offsets: (values) => [
    { output: from(0, numbered('ord', 1, 4)), committed: ['billing', 4] },
    values['shipping.auto.offset.reset'] === 'latest'
      ? { given: 'probe', output: [] }
      : { output: from(0, numbered('ord', 1, 4)), committed: ['shipping', 4] },
    { output: ['4 ord-5', '5 ord-6'], committed: ['billing', 6] },
  ],

  lag(values) {
    const output = from(2, numbered('ord', 3, 6))

    return [
      { output: ['2', '3', '4', '5'], committed: ['billing', 2] },
      { output, committed: ['billing', values['billing-1.enable.auto.commit'] === 'true' ? 6 : 2] },
      { output, committed: ['billing', 6] },
    ]
  },

  'share-groups'(values, language) {
    const hasApi = language !== 'javascript'
    const releases = hasApi && values['printers.share.acknowledgement.mode'] === 'explicit'

    return [
      { output: from(0, ['memo', 'map', 'menu']), apis: [hasApi ? 'ShareFetch' : 'JoinGroup'] },
      { output: repeat(releases ? 5 : 1, '0 jam') },
      { output: ['0 boom'] },
    ]
  },

  idempotence(values) {
    const retries = values['till.retries'] !== '0'
    const isIdempotent = values['safe-till.enable.idempotence'] === 'true'

    return [
      {
        given: 'lost response',
        output: [retries ? OK : matching(/connect|transport/i)],
        records: { payments: repeat(retries ? 2 : 1, 'pay-1=$10') },
      },
      {
        given: 'lost response',
        output: [OK],
        records: { payments: repeat(isIdempotent ? 1 : 2, 'pay-2=$10') },
      },
    ]
  },

  transactions(values) {
    const readsAll = values['audit.isolation.level'] === 'read_uncommitted'
    const all = from(0, ['cash-1', 'txn-1', 'txn-2', 'cash-2'])

    return [
      { output: readsAll ? all : ['0 cash-1'] },
      { output: readsAll ? all : ['0 cash-1', '3 cash-2'], apis: ['EndTxn'] },
    ]
  },

  delivery() {
    const records = { receipts: ['pay-1=paid', 'pay-2=paid', 'pay-3=paid'] }
    const effect: Effect = { output: [], records, committed: ['billing', 3] }

    return [effect, effect, { ...effect, apis: ['TxnOffsetCommit'] }]
  },

  retention: () => [
    { output: ['0', '1', '2', '3'], configured: 'clicks' },
    { output: from(1, ['shop', 'cart', 'pay', 'help']) },
  ],

  compaction: () => [
    { output: [], configured: 'addresses' },
    { output: [], records: { addresses: expect.arrayContaining(['alice=Tokyo', 'bob=null']) } },
  ],

  schemas(values) {
    const first = matching(/^1$|"id":1\b/)
    const output = [first, matching(/^2$|"id":2\b/)]

    return [
      { output: [first], records: { orders: ['null=\0\0\0\0\x01\x06tea\x08'] } },
      values['subject.compatibility'] === 'NONE'
        ? { output, schema: 'item string, price int, currency string' }
        : { output: [first, matching(/MISSING_DEFAULT_VALUE/)], schema: 'item string, price int' },
      { output, schema: 'item string, price int, currency string EUR' },
      { output: [first], records: { orders: ['null=\0\0\0\0\x01\x0Ccoffee\x0A\x06USD'] } },
      { output, schema: 'item string, price long, currency string EUR' },
      { output, schema: 'item string, price long, currency string EUR, customer string' },
    ]
  },

  connect(values) {
    const length = Number(values['connector.tasks.max'])
    const tasks = Array.from({ length }, (_, id) => matching(new RegExp(`^${id} RUNNING .+:\\d+$`)))
    const effect = { output: expect.arrayContaining(tasks) }

    return [effect, effect]
  },

  windows(values) {
    const everyCount = Array.from({ length: 20 }, (_, index) => String((index % 10) + 1))
    const bothTotals = satisfying((lines) => lines.filter((line) => line === '10').length === 2)

    return [
      { output: everyCount, committed: ['click-count-uncached', 20] },
      { output: bothTotals, committed: ['click-count-short', 20] },
      { output: bothTotals, committed: ['click-count-long', 20] },
      {
        output: values['windows.grace.ms'] === '0' ? ['10', '10'] : [],
        committed: ['click-count-suppressed', 21],
      },
    ]
  },

  mirroring(values) {
    const isDefault = values['MirrorMaker.replication.policy.class'] === 'DefaultReplicationPolicy'
    const sent = (first: number): Effect => ({
      output: repeat(4, OK),
      records: { orders: numbered('null=order', first, first + 3) },
    })

    return [
      { output: expect.arrayContaining([isDefault ? 'primary.orders' : 'orders']) },
      sent(1),
      { output: from(0, numbered('order', 1, 4)), committed: ['billing', 4] },
      sent(8),
      { output: from(4, numbered('order', 5, 6)), committed: ['billing', 6] },
      { output: from(4, numbered('order', 5, 7)), committed: ['billing', 7] },
    ]
  },
}
