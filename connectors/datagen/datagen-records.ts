import {
  FLOAT64_SCHEMA,
  INT32_SCHEMA,
  INT64_SCHEMA,
  STRING_SCHEMA,
  Struct,
  structSchema,
  type Schema,
} from '../../connect/api/index.ts'

/** Returns a random integer in [0, limit). */
export type RandomInt = (limit: number) => number

export interface GeneratorInput {
  /** The zero-based index of the record. */
  readonly iteration: number
  readonly nowMs: number
  readonly randomInt: RandomInt
  /** How many values each `iteration` property has generated. The generator updates them. */
  readonly counters: number[]
  readonly pick: <T>(...choices: readonly [T, ...T[]]) => T
}

/** The generator of a quickstart or of a custom schema. */
export interface RecordGenerator {
  /** The default for `schema.keyfield`. */
  readonly key: string | null
  readonly fieldNames: readonly string[]
  readonly warnings: readonly string[]
  /** The length of `GeneratorInput.counters`. */
  readonly counterCount: number
  readonly generate: (input: GeneratorInput) => Struct
}

interface Quickstart {
  readonly schema: Schema
  /** The field that is also used as the key. */
  readonly key: string
  readonly generate: (input: GeneratorInput) => Struct
}

const ADDRESS = structSchema(
  { city: STRING_SCHEMA, state: STRING_SCHEMA, zipcode: INT64_SCHEMA },
  { name: 'ksql.address' },
)
const ORDERS = structSchema(
  {
    ordertime: INT64_SCHEMA,
    orderid: INT32_SCHEMA,
    itemid: STRING_SCHEMA,
    orderunits: FLOAT64_SCHEMA,
    address: ADDRESS,
  },
  { name: 'ksql.orders' },
)
const USERS = structSchema(
  {
    registertime: INT64_SCHEMA,
    userid: STRING_SCHEMA,
    regionid: STRING_SCHEMA,
    gender: STRING_SCHEMA,
  },
  { name: 'ksql.users' },
)
const PAGEVIEWS = structSchema(
  { viewtime: INT64_SCHEMA, userid: STRING_SCHEMA, pageid: STRING_SCHEMA },
  { name: 'ksql.pageviews' },
)
const STOCK_TRADES = structSchema(
  {
    side: STRING_SCHEMA,
    quantity: INT32_SCHEMA,
    symbol: STRING_SCHEMA,
    price: INT32_SCHEMA,
    account: STRING_SCHEMA,
    userid: STRING_SCHEMA,
  },
  { name: 'ksql.StockTrade' },
)
const RATINGS = structSchema(
  {
    rating_id: INT64_SCHEMA,
    user_id: INT32_SCHEMA,
    stars: INT32_SCHEMA,
    route_id: INT32_SCHEMA,
    rating_time: INT64_SCHEMA,
    channel: STRING_SCHEMA,
    message: STRING_SCHEMA,
  },
  { name: 'ksql.ratings' },
)

/** The names and fields match Confluent's DatagenConnector. */
export const QUICKSTARTS = {
  orders: {
    schema: ORDERS,
    key: 'orderid',
    generate: ({ iteration, nowMs, randomInt }) =>
      new Struct(ORDERS, {
        ordertime: nowMs,
        orderid: iteration,
        itemid: `Item_${randomInt(1000)}`,
        orderunits: (1 + randomInt(1000)) / 100,
        address: new Struct(ADDRESS, {
          city: `City_${randomInt(100)}`,
          state: `State_${randomInt(100)}`,
          zipcode: 10_000 + randomInt(90_000),
        }),
      }),
  },
  users: {
    schema: USERS,
    key: 'userid',
    generate: ({ nowMs, randomInt, pick }) =>
      new Struct(USERS, {
        registertime: nowMs,
        userid: `User_${1 + randomInt(9)}`,
        regionid: `Region_${1 + randomInt(9)}`,
        gender: pick('MALE', 'FEMALE', 'OTHER'),
      }),
  },
  pageviews: {
    schema: PAGEVIEWS,
    key: 'viewtime',
    generate: ({ nowMs, randomInt }) =>
      new Struct(PAGEVIEWS, {
        viewtime: nowMs,
        userid: `User_${1 + randomInt(9)}`,
        pageid: `Page_${10 + randomInt(90)}`,
      }),
  },
  stock_trades: {
    schema: STOCK_TRADES,
    key: 'symbol',
    generate: ({ randomInt, pick }) =>
      new Struct(STOCK_TRADES, {
        side: pick('BUY', 'SELL'),
        quantity: 1 + randomInt(5000),
        symbol: pick('ZBZX', 'ZJZZT', 'ZTEST', 'ZVV', 'ZVZZT', 'ZWZZT', 'ZXZZT'),
        price: 5 + randomInt(995),
        account: pick('ABC123', 'LMN456', 'XYZ789'),
        userid: `User_${1 + randomInt(9)}`,
      }),
  },
  ratings: {
    schema: RATINGS,
    key: 'rating_id',
    generate: ({ iteration, nowMs, randomInt, pick }) =>
      new Struct(RATINGS, {
        rating_id: iteration + 1,
        user_id: 1 + randomInt(20),
        stars: 1 + randomInt(5),
        route_id: randomInt(10_000),
        rating_time: nowMs,
        channel: pick('web', 'ios', 'android', 'ios-test'),
        message: pick(
          'your team here rocks!',
          'is this as good as it gets?',
          'thank you for the most friendly welcome',
          'the seats were too close together',
        ),
      }),
  },
} as const satisfies Readonly<Record<string, Quickstart>>
