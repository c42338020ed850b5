// Formats a message as the logging configuration of an image does. Source line numbers are left out.
import type { BrokerImage } from './identify.ts'

export interface LogLine {
  readonly stream: 'stdout' | 'stderr'
  /** Ends with a newline. */
  readonly text: string
}

/** The loggers of messages that do not go through log4j. */
export const ENTRY_POINT = 'entry point'
export const REDPANDA = 'redpanda'

const VENDORS = ['apache', 'confluent', 'bitnami', 'debezium', 'wurstmeister'] as const

/** Who builds the image, and so chooses its entry point, log layout and version numbers. */
export function vendorOf(image: string | null): BrokerImage | null {
  if (/(^|\/)cp-/.test(image ?? '')) return 'confluent'
  return VENDORS.find((name) => image?.includes(name)) ?? null
}

export function formatLine(image: string, logger: string, level: string, text: string): LogLine {
  const vendor = vendorOf(image)
  const time = new Date().toISOString().replace('T', ' ').replace('.', ',').slice(0, -1)
  const isZooKeeper = /(^|\/)zookeeper\b/.test(image)
  const line = (stream: LogLine['stream'], all: string): LogLine => ({ stream, text: `${all}\n` })

  if (logger === REDPANDA)
    return line('stderr', `${level}  ${time} [shard 0:main] main - application.cc - ${text}`)
  if (logger === ENTRY_POINT && vendor === 'bitnami') {
    const clock = time.slice(11, -1).replace(',', '.')
    return line('stderr', `${isZooKeeper ? 'zookeeper' : 'kafka'} ${clock} ${level}  ==> ${text}`)
  }
  if (logger === ENTRY_POINT) return line('stdout', text)

  const source = `${level.padEnd(5)} [main:${logger.split('.').at(-1)}]`
  if (vendor === 'debezium' && logger.includes('.connect.'))
    return line('stdout', `${time} ${level.padEnd(5)}  ||  ${text}   [${logger}]`)
  if (vendor === 'debezium') return line('stdout', `${time} - ${source} - ${text}`)
  if (isZooKeeper) return line('stdout', `${time} [myid:] - ${source} - ${text}`)
  return line('stdout', `[${time}] ${level} ${text} (${logger})`)
}
