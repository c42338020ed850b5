// The type checker verifies these tests. Running them shows that each topology can also be built.
import { describe, expectTypeOf, it } from 'vitest'
import {
  JoinWindows,
  Serdes,
  SessionWindows,
  SlidingWindows,
  Stores,
  StreamsBuilder,
  Suppressed,
  TimeWindows,
  WindowedSerdes,
  type KStream,
  type KTable,
  type ProcessorContext,
  type Serde,
  type Windowed,
} from '../../../../../platform/streams/index.ts'

interface Order {
  readonly customer: string | null
  readonly status: 'open' | 'paid'
  readonly cents: number
}

interface Customer {
  readonly name: string
}

const MINUTE = TimeWindows.of({ sizeMs: 60_000 })
const SESSIONS = SessionWindows.of({ inactivityGapMs: 10 })
const NEAR = JoinWindows.of({ timeDifferenceMs: 10 })

function inputs() {
  const builder = new StreamsBuilder()
  const order = { keySerde: Serdes.long(), valueSerde: Serdes.json<Order>() }
  return {
    builder,
    lines: builder.stream('lines'),
    orders: builder.stream('orders', order),
    orderTable: builder.table('order-table', order),
    customers: builder.table('customers', { valueSerde: Serdes.json<Customer>() }),
    nullable: builder.stream('nullable', {
      keySerde: Serdes.nullable(Serdes.string()),
      valueSerde: Serdes.nullable(Serdes.long()),
    }),
  }
}

describe('the types of streams', () => {
  it('follow from the serdes, and default to string', () => {
    const { builder, lines, orders, customers } = inputs()
    expectTypeOf(lines).toEqualTypeOf<KStream<string, string>>()
    expectTypeOf(orders).toEqualTypeOf<KStream<number, Order>>()
    expectTypeOf(customers).toEqualTypeOf<KTable<string, Customer>>()
    const stored = builder.table('t', { materialized: { name: 's', valueSerde: Serdes.long() } })
    expectTypeOf(stored).toEqualTypeOf<KTable<string, number>>()
  })

  it('follow the stateless operators', () => {
    const { lines, orders } = inputs()
    const swapped = orders.map((id, order) => [order.status, id])
    expectTypeOf(swapped).toEqualTypeOf<KStream<'open' | 'paid', number>>()
    const lengths = lines.flatMap((_, line) => line.split(' ').map((word) => [word, word.length]))
    expectTypeOf(lengths).toEqualTypeOf<KStream<string, number>>()
    expectTypeOf(lines.flatMapValues((line) => new Set([line.length]))).toEqualTypeOf<
      KStream<string, number>
    >()
    const cents = orders.selectKey((_, order) => order.customer).mapValues((order) => order.cents)
    expectTypeOf(cents).toEqualTypeOf<KStream<string | null, number>>()
    expectTypeOf(lines.merge(lengths)).toEqualTypeOf<KStream<string, string | number>>()
    // @ts-expect-error A string is iterable, but is not accepted as a list of values.
    lines.flatMapValues((line) => line)
  })

  it('are narrowed by type guards', () => {
    const { nullable } = inputs()
    const values = nullable.filter((_, value) => value !== null)
    expectTypeOf(values).toEqualTypeOf<KStream<string | null, number>>()
    expectTypeOf(values.filter((key) => key !== null)).toEqualTypeOf<KStream<string, number>>()
    expectTypeOf(nullable.filterNot((_, value) => value === null)).toEqualTypeOf(values)
    expectTypeOf(values.filter((_, value) => value > 3)).toEqualTypeOf(values)
    const branches = nullable
      .split()
      .branch('present', (_, value) => value !== null)
      .defaultBranch('rest')
    expectTypeOf(branches.present).toEqualTypeOf(values)
    expectTypeOf(branches.rest).toEqualTypeOf(nullable)
    expectTypeOf<keyof typeof branches>().toEqualTypeOf<'present' | 'rest'>()
  })

  it("follow a processor's context or serdes, and otherwise stay the same", () => {
    const { lines } = inputs()
    const store = Stores.keyValue('lengths', { valueSerde: Serdes.long() })
    const same = lines.process(() => ({ process: (record, context) => context.forward(record) }))
    expectTypeOf(same).toEqualTypeOf(lines)
    const bySerde = lines.processValues(
      () => ({
        process(record, context) {
          context.forward({ ...record, value: context.getStateStore(store).get(record.key) ?? 0 })
        },
      }),
      { stores: [store], valueSerde: Serdes.long() },
    )
    expectTypeOf(bySerde).toEqualTypeOf<KStream<string, number>>()
    const byContext = lines.process(() => ({
      process(record, context: ProcessorContext<number, boolean>) {
        context.forward({ ...record, key: record.value.length, value: true })
      },
    }))
    expectTypeOf(byContext).toEqualTypeOf<KStream<number, boolean>>()
  })

  it('work in generic functions', () => {
    function latest<V>(stream: KStream<string, V>, valueSerde: Serde<V>): KTable<string, V> {
      stream.to('copy', { valueSerde })
      return stream.groupByKey({ valueSerde }).reduce((_, value) => value)
    }
    const { orders, lines } = inputs()
    expectTypeOf(latest(lines, Serdes.string())).toEqualTypeOf<KTable<string, string>>()
    expectTypeOf(orders).toExtend<KStream<unknown, unknown>>()
  })

  it('reject a serde of another type', () => {
    const { lines, orders, nullable } = inputs()
    nullable.to('a', { keySerde: Serdes.string(), valueSerde: Serdes.long() })
    orders.mapValues((order) => order.status).to('b', { valueSerde: Serdes.string() })
    orders.to('c', { valueSerde: Serdes.json() })
    // @ts-expect-error The values are strings.
    lines.to('d', { valueSerde: Serdes.long() })
    // @ts-expect-error Some values are numbers.
    lines.merge(nullable).to('e', { valueSerde: Serdes.string() })
    // @ts-expect-error The new key is a number.
    lines.groupBy((_, line) => line.length, { keySerde: Serdes.string() })
    lines.groupBy((_, line) => line.length, { keySerde: Serdes.long() })
    const table = lines.toTable()
    table.mapValues((line) => line.length, { materialized: { valueSerde: Serdes.long() } })
    // @ts-expect-error The new value is a number.
    table.mapValues((line) => line.length, { materialized: { valueSerde: Serdes.string() } })
    // @ts-expect-error The joined value is a string.
    table.join(table, (l, r) => l + r, { materialized: { valueSerde: Serdes.long() } })
    table.join(table, (l, r) => l.length + r.length, {
      materialized: { valueSerde: Serdes.long() },
    })
    // @ts-expect-error A count is a number.
    lines.groupByKey().count({ materialized: { valueSerde: Serdes.string() } })
    const text = { materialized: { valueSerde: Serdes.string() } }
    const [zero, increment] = [() => 0, (_key: string, _line: string, count: number) => count + 1]
    // @ts-expect-error The aggregate is a number.
    lines.groupByKey().aggregate(zero, increment, text)
    const windowed = lines.groupByKey().windowedBy(MINUTE).count().toStream()
    windowed.to('f', { keySerde: WindowedSerdes.timeWindowed(Serdes.string(), 60_000) })
    // @ts-expect-error The keys are windowed.
    windowed.to('g', { keySerde: Serdes.string() })
    expectTypeOf(windowed).toEqualTypeOf<KStream<Windowed<string>, number>>()
  })
})

describe('the types of aggregations', () => {
  it('include null only if a tombstone is possible', () => {
    const { lines, nullable, customers } = inputs()
    const counts = lines.groupByKey().count()
    expectTypeOf(counts.toStream().filter((_, n) => n > 3)).toEqualTypeOf<KStream<string, number>>()
    expectTypeOf(counts).toExtend<KTable<string, number>>()
    expectTypeOf(counts.mapValues(String)).toEqualTypeOf<KTable<string, string, never>>()
    expectTypeOf(counts.filter((_, n) => n > 3).toStream()).toEqualTypeOf<
      KStream<string, number | null>
    >()
    expectTypeOf(counts.mapValues((n) => (n > 3 ? n : null))).toEqualTypeOf<
      KTable<string, number>
    >()
    expectTypeOf(customers.toStream()).toEqualTypeOf<KStream<string, Customer | null>>()
    const sums = nullable.groupByKey().reduce((sum, value) => sum + value)
    expectTypeOf(sums).toEqualTypeOf<KTable<string, number, never>>()
    const deleting = nullable.groupByKey().reduce((sum, value) => (value > 0 ? sum + value : null))
    expectTypeOf(deleting).toEqualTypeOf<KTable<string, number>>()
  })

  it('follow from the initializer or the serde', () => {
    const grouped = inputs().orders.groupByKey()
    const totals = grouped.aggregate(
      () => ({ cents: 0 }),
      (_, order, total) => ({ cents: total.cents + order.cents }),
      { materialized: { valueSerde: Serdes.json() } },
    )
    expectTypeOf(totals).toEqualTypeOf<KTable<number, { cents: number }, never>>()
    const lists = grouped.aggregate(
      () => [],
      (_, order, list) => [...list, order],
      { materialized: { valueSerde: Serdes.json<Order[]>() } },
    )
    expectTypeOf(lists).toEqualTypeOf<KTable<number, Order[], never>>()
    const open = grouped.aggregate(
      () => 0,
      (_, order, sum) => (order.status === 'paid' ? null : sum + order.cents),
    )
    expectTypeOf(open).toEqualTypeOf<KTable<number, number>>()
  })

  it('have windowed keys, and tombstones for open sessions', () => {
    const { lines, nullable } = inputs()
    type Counts<Tombstone extends null> = KTable<Windowed<string>, number, Tombstone>
    const sessions = lines.groupByKey().windowedBy(SESSIONS)
    expectTypeOf(sessions.count()).toEqualTypeOf<Counts<null>>()
    expectTypeOf(sessions.emitStrategy('onWindowClose').count()).toEqualTypeOf<Counts<never>>()
    const lengths = sessions.aggregate(
      () => 0,
      (_, line, sum) => sum + line.length,
      (_, one, other) => one + other,
    )
    expectTypeOf(lengths.suppress(Suppressed.untilWindowCloses())).toEqualTypeOf<Counts<never>>()
    expectTypeOf(lengths.suppress(Suppressed.untilTimeLimit(5))).toEqualTypeOf<Counts<null>>()
    const sliding = nullable.groupByKey().windowedBy(SlidingWindows.of({ timeDifferenceMs: 5 }))
    expectTypeOf(sliding.reduce((sum, value) => sum + value)).toEqualTypeOf<Counts<never>>()
    const tumbling = nullable.groupByKey().windowedBy(MINUTE)
    expectTypeOf(tumbling.reduce((sum, value) => sum + (value ?? 0))).toEqualTypeOf<Counts<null>>()
    // @ts-expect-error The table is not windowed.
    const finalCounts = () => lines.toTable().suppress(Suppressed.untilWindowCloses())
    expectTypeOf(finalCounts).toBeFunction()
  })

  it('follow the selector of a grouped table', () => {
    const grouped = inputs().orderTable.groupBy((_, order) => [order.customer, order.cents], {
      valueSerde: Serdes.long(),
    })
    const sums = grouped.reduce(
      (sum, cents) => sum + cents,
      (sum, cents) => sum - cents,
    )
    expectTypeOf(sums).toEqualTypeOf<KTable<string, number, never>>()
  })
})

describe('the types of joins', () => {
  it('give null to the joiner only for an optional side', () => {
    const { builder, lines, nullable, customers } = inputs()
    const counts = lines.groupByKey().count()
    expectTypeOf(lines.join(nullable, (l, r) => ({ l, r }), NEAR)).toEqualTypeOf<
      KStream<string, { l: string; r: number }>
    >()
    expectTypeOf(lines.leftJoin(nullable, (l, r) => ({ l, r }), NEAR)).toEqualTypeOf<
      KStream<string, { l: string; r: number | null }>
    >()
    expectTypeOf(lines.outerJoin(nullable, (l, r) => ({ l, r }), NEAR)).toEqualTypeOf<
      KStream<string, { l: string | null; r: number | null }>
    >()
    expectTypeOf(nullable.join(customers, (l, r, key) => ({ l, r, key }))).toEqualTypeOf<
      KStream<string, { l: number; r: Customer; key: string }>
    >()
    expectTypeOf(lines.leftJoin(counts, (_, r) => r, { name: 'n' })).toEqualTypeOf<
      KStream<string, number | null>
    >()
    expectTypeOf(customers.outerJoin(counts, (l, r) => ({ l, r }))).toEqualTypeOf<
      KTable<string, { l: Customer | null; r: number | null }>
    >()
    const stored = customers.leftJoin(counts, (l, r) => ({ l, r }), {
      materialized: { valueSerde: Serdes.json() },
    })
    expectTypeOf(stored).toEqualTypeOf<KTable<string, { l: Customer; r: number | null }>>()
    const rates = builder.globalTable('rates', { keySerde: Serdes.long() })
    const rated = lines.leftJoin(
      rates,
      (_, line) => line.length,
      (l, r) => ({ l, r }),
    )
    expectTypeOf(rated).toEqualTypeOf<KStream<string, { l: string; r: string | null }>>()
  })

  it('need matching keys', () => {
    const { orders, orderTable, customers } = inputs()
    const named = orderTable.join(
      customers,
      (order) => order.customer,
      (order, customer) => `${customer.name} ${order.cents}`,
    )
    expectTypeOf(named).toEqualTypeOf<KTable<number, string>>()
    const byStatus = orders.selectKey((_, order) => order.status)
    expectTypeOf(byStatus.join(customers, (_, customer) => customer.name)).toEqualTypeOf<
      KStream<'open' | 'paid', string>
    >()
    // @ts-expect-error The keys of the orders are numbers.
    orders.join(customers, () => '')
    const [cents, joiner] = [(order: Order) => order.cents, () => '']
    // @ts-expect-error The foreign key must be a string.
    orderTable.join(customers, cents, joiner)
  })
})
