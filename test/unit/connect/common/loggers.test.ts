// Logger levels filter events, and are inherited as in Kafka Connect.
import { describe, expect, it } from 'vitest'
import { Loggers } from '../../../../connect/common/loggers.ts'
import { createWorkerLogger } from '../../../../connect/common/worker-event.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'

const SINK = 'org.apache.kafka.connect.runtime.WorkerSinkTask'
const { clock } = new SimWorld({ seed: 1 }).node('worker').ports

describe('loggers', () => {
  it('filter events by the level of the nearest configured ancestor', () => {
    const loggers = new Loggers(clock)
    const reported: string[] = []
    const emit = loggers.filter(({ message }) => reported.push(message))
    const sink = createWorkerLogger(emit, null, null, SINK)
    const worker = createWorkerLogger(emit, null)
    sink.emit('warning', 'debug', 'no')
    expect(loggers.setLevel('org.apache.kafka.connect', 'ERROR')).toEqual([
      'org.apache.kafka.connect',
    ])
    sink.emit('warning', 'warn', 'no')
    worker.emit('warning', 'error', 'yes')
    loggers.setLevel(SINK, 'DEBUG')
    sink.emit('warning', 'debug', 'yes too')
    worker.emit('warning', 'warn', 'no')
    expect(reported).toEqual(['yes', 'yes too'])
  })

  it('list root and configured loggers, and set the level of a whole namespace', () => {
    const loggers = new Loggers(clock)
    expect([...loggers.levels()]).toEqual([['root', { level: 'INFO', modifiedMs: null }]])
    expect(loggers.level(SINK)).toBeNull()
    loggers.setLevel(SINK, 'TRACE')
    expect(loggers.setLevel('org.apache', 'WARN')).toEqual(['org.apache', SINK])
    expect(loggers.setLevel('ROOT', 'OFF')).toEqual(['org.apache', SINK, 'root'])
    expect(loggers.level(SINK)).toEqual({ level: 'OFF', modifiedMs: clock.wallMs() })
  })
})
