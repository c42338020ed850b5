import type { LegacyArguments } from '../../connect/mirror/maker/legacy/legacy-configs.ts'
import { startLegacyMirrorMaker } from '../../connect/mirror/maker/legacy/legacy-mirror-maker.ts'
import { KafketteError, messageOf } from '../../src/base/errors.ts'
import { Redactor } from '../../src/base/redaction.ts'
import type { Properties } from '../../src/client/index.ts'
import { readProperties } from '../command-config.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { requireOptions } from '../options/option-rules.ts'
import { printError, printWarning } from '../print-problem.ts'
import { listenForShutdown } from '../shutdown.ts'
import { OptionError } from '../tool-errors.ts'
import { includePattern } from '../topic-filter.ts'
import { logUncaughtErrors, runUntilStopped } from './worker-process.ts'
import { workerLogging, workerPorts } from './worker-output.ts'

const FAILED = 1

const USE_TRANSFORMS = 'Use connect-mirror-maker with transforms instead.'
const NO_REBALANCES = 'The consumers do not join the group, so they never rebalance.'
const UNSUPPORTED = {
  'message.handler': USE_TRANSFORMS,
  'message.handler.args': USE_TRANSFORMS,
  'consumer.rebalance.listener': NO_REBALANCES,
  'rebalance.listener.args': NO_REBALANCES,
}

/** Runs until a signal or a task failure ends the process. Returns only if it cannot start. */
export async function runMirrorMaker(options: ParsedOptions): Promise<number> {
  const given = readArguments(options)
  const redactor = new Redactor()
  logUncaughtErrors(redactor)
  const stop = listenForShutdown({ stopsOnStdinEnd: false })
  const failure = Promise.withResolvers<string>()
  const { onEvent } = workerLogging({})
  let isReady = false
  // A signal during startup exits immediately.
  void stop.requested.then(() => (isReady ? undefined : process.exit()))
  try {
    const worker = await startLegacyMirrorMaker({
      ...given,
      ports: workerPorts({}),
      redactor,
      onEvent: (event) => {
        onEvent(event)
        if (event.kind !== 'task.failed' && event.kind !== 'connector.failed') return
        process.exitCode = FAILED
        failure.resolve('mirroring failed')
      },
    })
    isReady = true
    const requested = Promise.race([stop.requested, failure.promise])
    return await runUntilStopped(worker, `mirroring: ${given.include}  `, requested, 'mirror')
  } catch (error) {
    if (!(error instanceof KafketteError)) throw error
    printError(error.message)
    stop.release()
    return FAILED
  }
}

function readArguments(options: ParsedOptions): LegacyArguments {
  requireOptions(options, ['consumer.config', 'producer.config'])
  if (!options.has('whitelist')) requireOptions(options, ['include'])
  else if (options.has('include')) printWarning('--whitelist is ignored because --include is set')
  for (const [name, advice] of Object.entries(UNSUPPORTED)) {
    if (!options.has(name)) continue
    throw new OptionError(`--${name} is not supported: Java classes cannot be loaded. ${advice}`)
  }
  const [extra] = options.positionals
  if (extra !== undefined) {
    throw new OptionError(`Unexpected argument "${extra}". Quote the pattern of --include.`)
  }
  const abort = options.value('abort.on.send.failure')?.toLowerCase()
  if (abort !== 'true' && abort !== 'false') {
    throw new OptionError(`--abort.on.send.failure is "${abort}", expected true or false`)
  }
  const include = includePattern(options.value('include') ?? options.value('whitelist') ?? '')
  if (include === '') throw new OptionError('--include is empty, expected a topic pattern')
  return {
    include,
    streams: positive(options, 'num.streams'),
    commitIntervalMs: positive(options, 'offset.commit.interval.ms'),
    abortsOnSendFailure: abort === 'true',
    consumer: readClientFile(options, 'consumer.config'),
    producer: readClientFile(options, 'producer.config'),
  }
}

function readClientFile(options: ParsedOptions, name: string): Properties {
  const path = options.value(name) ?? ''
  try {
    return readProperties(path)
  } catch (error) {
    // Like Java's exception, the error for a missing or protected file has only the path.
    const reason = messageOf(error) === path ? `cannot read ${path}` : messageOf(error)
    throw new OptionError(`--${name}: ${reason}`)
  }
}

function positive(options: ParsedOptions, name: string): number {
  const value = options.number(name) ?? 0
  if (value >= 1) return value
  throw new OptionError(`--${name} is ${value}, expected at least 1`)
}
