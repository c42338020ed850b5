// The writes that a report names for a lost record. The service delivers record 100 and loses 101.
import { describe, expect, it } from 'vitest'
import type { SinkExpectation } from '../../../../../scenarios/chaos/scenario.ts'
import { compareDelivery } from '../../../../../scenarios/chaos/verdict/delivery.ts'
import { findLostWrites } from '../../../../../scenarios/chaos/verdict/source-lines.ts'
import { findStage } from '../../../../../scenarios/chaos/verdict/stage.ts'
import {
  commit,
  fetch,
  historyOf,
  IN,
  item,
  NOT_LEADER,
  OUT,
  RELAY,
  rulesOf,
  send,
  sinkOf,
} from '../relay-history.ts'

const INPUTS = [item(IN, 0, 100), item(IN, 1, 101)]
const SEATS = { sql: 'SELECT id FROM shop."Seats"', database: 'sqlite:shop.db' }

function lostWrites(output: typeof RELAY, steps: object[], deliveredIds = [100]) {
  const history = historyOf(0, [fetch(0, 1), ...steps, commit(2)], { inputs: INPUTS })
  const run = { ...history, ...rulesOf(output) }
  const outputs = deliveredIds.map((id) => item({ ...OUT, topic: output.place }, 0, id))
  const delivery = compareDelivery(output, INPUTS, outputs)

  return findLostWrites(delivery.lost.at(-1)!, findStage('lost', delivery, run), run)
}

describe('a record that is missing from a topic', () => {
  it.each<[string, object[], string]>([
    [
      'its own send',
      [send(100, { site: 'a:1' }), send(101, { ...NOT_LEADER, site: 'a:2' })],
      'a:2',
    ],
    [
      'the sends of other records',
      [send(100, { site: 'a:1' }), send(100, { site: 'a:3' })],
      'a:1 or a:3',
    ],
  ])('is explained with %s', (_, steps, sites) => {
    expect(lostWrites(RELAY, steps)).toEqual({
      lostWrites: [`${sites} produced to "out"`],
      line: sites.slice(0, 3),
    })
  })

  it('has no write if no line of a send to that topic is known', () => {
    expect(lostWrites(RELAY, [send(100), send(101, { topic: 'audit', site: 'a:1' })])).toEqual({})
  })
})

describe('a record that is missing from a sink', () => {
  /** The effects of a service for one record, each from its own line. */
  function effectsOf(id: number) {
    const effects = [
      ['statement', `SELECT * FROM seats WHERE id = ${id}`],
      ['statement', `INSERT INTO seats VALUES (${id})`],
      ['statement', `INSERT INTO notices VALUES ('seats:${id}')`],
      ['http', `POST /${id}`],
      ['response', `200 for ${id}`],
    ] as const
    return effects.map(([medium, data], index) => {
      const site = `app:${index}`
      return {
        kind: 'effect',
        medium,
        signature: site,
        site,
        description: data,
        data,
        isWrite: index > 0,
      }
    })
  }

  it.each([0, 2, 5])(
    'is explained only with the write to the table of the sink, after %i effects',
    (done) => {
      const steps = [effectsOf(100), effectsOf(101).slice(0, done)].flat()

      expect(lostWrites(sinkOf(SEATS), steps)).toEqual({
        lostWrites: ['INSERT INTO seats VALUES (101)'],
        line: 'app:1',
      })
    },
  )

  it.each<[string, SinkExpectation['sink'], number, string[]]>([
    ['an HTTP sink', { http: 0 }, 0, ['POST /101']],
    [
      'a view',
      { ...SEATS, sql: 'SELECT id FROM report' },
      2,
      ["INSERT INTO notices VALUES ('seats:101')"],
    ],
    ['a function', async () => [], 2, ["INSERT INTO notices VALUES ('seats:101')", 'POST /101']],
  ])('is explained with the skipped writes that may reach %s', (_, sink, done, expected) => {
    const steps = [effectsOf(100), effectsOf(101).slice(0, done)].flat()

    expect(lostWrites(sinkOf(sink), steps).lostWrites).toEqual(expected)
  })

  it('has no write if no record has arrived', () => {
    expect(lostWrites(sinkOf(SEATS), effectsOf(101), [])).toEqual({})
  })
})
