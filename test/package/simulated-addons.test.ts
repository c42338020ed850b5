import { readdirSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import { CACHED_RUNS, countRetainedRuns } from '../support/sandbox/retained-runs.ts'
import { UserProject } from './support/user-project.ts'

const SEARCH = 'npx kafkette chaos --simulate --input orders --pairs 0 --jobs 1 --shrink 0s'

const COUNTER = `
const builder = new StreamsBuilder()
builder.stream('orders').groupByKey().count({ materialized: 'counts' }).toStream().mapValues(String).to('totals')

const streams = new KafkaStreams(builder.build(), {
  applicationId: 'totals',
  bootstrapServers: process.env.KAFKA_BOOTSTRAP_SERVERS,
  commitIntervalMs: 1000,
  stateDir: 'state',
  processingGuarantee: process.argv[2],
})
process.once('SIGTERM', () => streams.close())
streams.start().then(() => streams.closed)`

describe('a simulated Streams service', () => {
  const search = `${SEARCH} --output totals --keys 2 --expect final-value`
  let project: UserProject

  beforeAll(async () => {
    project = await UserProject.shared()
    const names = '{ KafkaStreams, StreamsBuilder }'
    project.write('counter.mjs', `import ${names} from 'kafkette/streams'${COUNTER}`)
    project.write('counter.cjs', `const ${names} = require('kafkette/streams')${COUNTER}`)
  })

  it('passes with transactions, and creates no state directory', async () => {
    const output = await project.run(
      `${search} --faults app-kill -- node counter.mjs exactly_once_v2`,
    )
    expect(output).toContain('Sweep: complete')
    expect(readdirSync(project.path)).not.toContain('state')
  })

  it('counts a record twice without them', async () => {
    const output = await project.run(
      `${search} --faults app-kill -- node counter.cjs at_least_once`,
      1,
    )
    expect(output).toMatch(/The final value of key .* is wrong/)
    expect(output).toContain('The replay was exact')
  })
})

/** Every process compares the API, also while an earlier one still has the addon open. */
const STOCK = `const assert = require('node:assert')
const { Kafka } = require('kafkajs')
assert.deepEqual(require('./better-sqlite3-api.cjs')('api-' + process.pid + '.db'), require('./expected.json'))

const db = require('better-sqlite3')('stock.db')
db.pragma('journal_mode = WAL')
db.exec('CREATE TABLE IF NOT EXISTS seen (id PRIMARY KEY); CREATE TABLE IF NOT EXISTS moves (id)')

function move(id) {
  if (db.prepare('INSERT OR IGNORE INTO seen VALUES (?)').bind(id).run().changes === 0) return
  db.prepare('INSERT INTO moves VALUES (?)').run(id)
}
const store = process.argv[2] === 'transaction' ? db.transaction(move) : move

const consumer = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') }).consumer({ groupId: 'stock' })
consumer.subscribe({ topic: 'orders', fromBeginning: true }).then(() =>
  consumer.run({ eachMessage: async ({ message }) => store(BigInt(JSON.parse(message.value).id)) }))`

describe('a simulated service with better-sqlite3', () => {
  const search = `${SEARCH} --sample 1 --faults app-kill --expect exactly-once \
    --sink-sql 'SELECT id FROM moves' --database sqlite:stock.db`
  let project: UserProject

  beforeAll(async () => {
    project = await UserProject.install(['better-sqlite3@13.2.0'])
    project.copy('test/package/programs/better-sqlite3-api.cjs', 'better-sqlite3-api.cjs')
    project.write('stock.cjs', STOCK)
    await project.run(`node -p 'JSON.stringify(require("./better-sqlite3-api.cjs")("real.db"))' > expected.json
      rm real.db*`)
  })

  it('has the results of the real addon, and rolls back a transaction at a crash', async () => {
    expect(await project.run(`${search} -- node stock.cjs transaction`)).toContain(
      'Sweep: complete',
    )
    expect(readdirSync(project.path).filter((name) => name.includes('.db'))).toEqual([])
  })

  it('is freed after each run, although its statements are native objects', async () => {
    const sink = { sql: 'SELECT id FROM moves', database: 'sqlite:stock.db' }
    const retained = await countRetainedRuns(project.path, ['stock.cjs', 'transaction'], { sink })

    expect(retained).toBeLessThanOrEqual(CACHED_RUNS)
  })

  it('loses a record between two statements', async () => {
    const output = await project.run(`${search} -- node stock.cjs`, 1)
    expect(output).toMatch(
      /killed after stock\.cjs:10 \(called from stock\.cjs:17\) ran .*, before stock\.cjs:11 \(called from stock\.cjs:17\) ran/,
    )
    expect(output).toContain('marked-before-processing')
    expect(output).toContain('The replay was exact')
  })

  it.each([
    ["backup('copy.db')", "better-sqlite3's backup()"],
    ["loadExtension('vec')", "better-sqlite3's loadExtension()"],
    [`exec("ATTACH 'other.db' AS other")`, 'a SQLite statement that uses a file path'],
    ["open && new (require('node:sqlite').DatabaseSync)('stock.db')", 'two SQLite libraries'],
  ])('stops at %s', async (call, need) => {
    project.write('other.cjs', `require('better-sqlite3')('stock.db').${call}`)
    expect(await project.run(`${search} -- node other.cjs`, 2)).toContain(`needs ${need}`)
  })
})
