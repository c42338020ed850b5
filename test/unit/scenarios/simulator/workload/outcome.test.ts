// Classifies each error code as a definite failure or an unknown outcome, including over several
// attempts to send one record.
import { describe, expect, it } from 'vitest'
import { ConnectionError, TimeoutError, WireError } from '../../../../../src/base/errors.ts'
import { OperationHistory } from '../../../../../scenarios/simulator/history/history.ts'
import {
  errorNameOf,
  errorOfCode,
  outcomeOf,
  type OutcomeTable,
} from '../../../../../scenarios/simulator/workload/outcome.ts'
import { RecordedSend } from '../../../../../scenarios/simulator/workload/producer/recorded-send.ts'
import { KafkaError } from '../../../../../src/client/kafka-error.ts'

describe('outcomes', () => {
  it.each([
    // Errors 6, 3 and 100 can occur before or after the append, and 7 and 20 occur after it. With
    // 56 and -1 the outcome is unknown. 46 means that an earlier attempt was appended.
    ['send', 'info', [6, 3, 100, 7, 20, 56, -1, 46, 5, 13, 74, 75, 12345]],
    ['send', 'fail', [19, 87, 90, 47, 45, 10, 18, 2, 32, 29, 76, 21]],
    // Errors 15 and 16 can also be returned after the commit was appended.
    ['commit', 'info', [15, 16, 7, -1, 56, 12345]],
    ['commit', 'fail', [22, 25, 27, 82, 110, 113, 14, 12]],
    ['admin', 'info', [7, 41, -1, 12345]],
    ['admin', 'fail', [36, 3, 17, 37, 38, 40]],
  ] as const)('%s is %s for %j', (table, expected, codes) => {
    for (const code of codes) {
      const outcome = outcomeOf(table, new KafkaError(code))
      expect({ code, outcome }).toEqual({ code, outcome: expected })
    }
  })

  it.each(['send', 'commit', 'admin'] as const)(
    '%s without a response is info',
    (table: OutcomeTable) => {
      const errors = [
        new TimeoutError('t'),
        new ConnectionError('c'),
        new WireError('w'),
        new Error('x'),
      ]
      for (const error of errors) expect(outcomeOf(table, error)).toBe('info')
    },
  )

  it('names errors as histories do', () => {
    expect(errorNameOf(new TimeoutError('t'))).toBe('TIMEOUT')
    expect(errorNameOf(new ConnectionError('c'))).toBe('DISCONNECTED')
    expect(errorNameOf(new KafkaError(19))).toBe('NOT_ENOUGH_REPLICAS')
    expect(errorNameOf(new Error('x'))).toBe('UNKNOWN')
    expect(errorOfCode(0)).toBeNull()
    expect(errorOfCode(6)?.code).toBe('NOT_LEADER_OR_FOLLOWER')
  })
})

describe('a send with several attempts', () => {
  const STATE = { producerId: 7, epoch: 0, baseSequence: 2_147_483_647 }

  function sendOf(...errors: readonly Error[]): { history: OperationHistory; send: RecordedSend } {
    const history = new OperationHistory(() => 0)
    const send = new RecordedSend(
      { history, process: 'p' },
      { topic: 't', partition: 0, value: 'p:0', key: null, acks: -1, idempotent: true },
    )
    for (const error of errors) {
      send.onAttempt(STATE, 0)
      send.onResult(error)
    }
    return { history, send }
  }

  it.each([
    ['fail', 'NOT_ENOUGH_REPLICAS', [new KafkaError(19), new KafkaError(19)]],
    ['info', 'NOT_ENOUGH_REPLICAS', [new TimeoutError('t'), new KafkaError(19)]],
    ['info', 'TIMEOUT', [new KafkaError(19), new TimeoutError('t')]],
  ] as const)('is %s %s when it expires', (kind, error, errors) => {
    const { history, send } = sendOf(...errors)
    send.complete(new TimeoutError('expired'), -1)
    expect(history.entries).toMatchObject([{ kind: 'invoke' }, { kind, operation: { error } }])
  })

  it('is info when it expires with an attempt in flight', () => {
    const { history, send } = sendOf(new KafkaError(19))
    send.onAttempt(STATE, 0)
    send.complete(new TimeoutError('expired'), -1)
    expect(history.entries.map(({ kind }) => kind)).toEqual(['invoke', 'info'])
  })

  it.each([
    [new TimeoutError('expired'), []],
    [new KafkaError(31), ['invoke', 'fail']],
  ])('records %s before the first attempt as %j', (error, kinds) => {
    const { history, send } = sendOf()
    send.complete(error, -1)
    expect(history.entries.map(({ kind }) => kind)).toEqual(kinds)
  })

  it.each([
    [0, 2_147_483_647],
    [1, 0],
  ])('records the offset, and for position %i the sequence %i', (position, sequence) => {
    const { history, send } = sendOf()
    send.onAttempt(STATE, position)
    send.onResult(null)
    send.complete(null, 10)
    expect(history.entries[1]).toMatchObject({ kind: 'ok', operation: { offset: 10, sequence } })
  })
})
