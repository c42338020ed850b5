import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import {
  describeObservation,
  generateScenario,
  observeApplication,
  type InitOptions,
} from '../../scenarios/chaos/init/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { colors } from '../../src/real/colors.ts'
import { INTERRUPTED, listenForShutdown, REPEAT_GRACE_MS } from '../shutdown.ts'
import type { AppFlags } from './app-flags.ts'
import { readAppSettings } from './app-settings.ts'
import { quoteWord } from './quote-word.ts'
import {
  checkOutputs,
  checkWritable,
  writeOutput,
  type NamedPath,
} from '../../src/real/output-file.ts'

export interface InitFlags extends AppFlags {
  readonly force?: boolean
}

export async function runInit(
  file: string,
  command: readonly string[],
  flags: InitFlags,
  inputs: readonly NamedPath[],
): Promise<void> {
  const { input, env, topic: topics, timeout: timeoutMs, force = false } = flags
  checkTarget(file, force)
  checkOutputs([{ option: 'init', path: file, format: 'scenario', isForced: force }], inputs)

  const options: InitOptions = { ...readAppSettings(flags), command, env, input, topics, timeoutMs }
  const stop = listenForShutdown({ stopsOnStdinEnd: false, repeatGraceMs: REPEAT_GRACE_MS })
  try {
    const observation = await observeApplication(options, {
      signal: stop.signal,
      onProgress: (text) => process.stderr.write(`${colors.dim(text)}\n`),
      onOutput: flags.verbose === true ? (text) => process.stderr.write(text) : undefined,
    })
    const { records, keySchema, valueSchema } = flags
    const { source, steps } = generateScenario(options, observation, {
      file,
      records,
      keySchema,
      valueSchema,
    })
    writeOutput('init', file, source, force ? 'w' : 'wx')
    const path = isAbsolute(file) || file.startsWith('.') ? file : `./${file}`
    const next = [...steps, `Run: npx kafkette scenario ${quoteWord(path)}`]
    process.stdout.write(
      [...describeObservation(observation), '', `Wrote ${file}.`, ...next, ''].join('\n'),
    )
  } catch (error) {
    if (!stop.signal.aborted) throw error
    process.stderr.write('kafkette: interrupted; the application and the cluster have stopped\n')
    process.exitCode = INTERRUPTED
  } finally {
    stop.release()
  }
}

/** Fails before the run if the file cannot be written. */
function checkTarget(file: string, force: boolean): void {
  if (!/\.m?[jt]s$/.test(file)) {
    throw new ConfigError(`expected a file name that ends in .mjs, .js, .mts or .ts, not "${file}"`)
  }
  if (existsSync(file) && !force)
    throw new ConfigError(`${file} exists; choose another name, or overwrite it with --force`)

  checkWritable('the scenario file', file)
}
