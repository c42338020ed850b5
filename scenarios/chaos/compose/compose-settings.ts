import type { Duration, TopicsOption } from '../../../fixture/index.ts'
import { RELEASE_SETTING } from '../../../fixture/internal.ts'
import { parseDurationMs } from '../../../src/base/duration.ts'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { checkOptionNames } from '../../../src/base/option-checks.ts'
import { ChildCalls } from '../../../src/real/child-calls.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { assertRuntimeSupports } from '../../../src/real/runtime-limits.ts'
import type { ClusterOptions } from '../scenario.ts'
import { adoptProject, type ComposeSettings } from './adopt-project.ts'
import type { DescribeCalls, ProjectQuery, ProjectState } from './project-state.ts'

export interface ComposeOptions {
  /** Services to leave out. */
  readonly skip?: readonly string[]
  /** Continues with the topics that exist if an init service does not finish. Default false. */
  readonly partial?: boolean
  /** These options and `properties` take precedence over the project's. */
  readonly cluster?: Omit<ClusterOptions, 'topics'>
  /** More topics, or options that take precedence over those of the project's topics. */
  readonly topics?: TopicsOption
  /** Replaces the partition count of every topic of the project. */
  readonly partitions?: number
  /** How long each server and each init service may take. Default 60 s. */
  readonly timeout?: Duration
  /** Receives the init services' reports, and what was taken. Default: standard error. */
  readonly onNote?: (line: string) => void
  readonly signal?: AbortSignal
}

const OPTIONS: readonly (keyof ComposeOptions)[] = [
  'skip',
  'partial',
  'cluster',
  'topics',
  'partitions',
  'timeout',
  'onNote',
  'signal',
]

/**
 * Takes a scenario's `cluster` and `topics` from Compose files: `defineScenario({ ...(await
 * composeSettings('compose.yaml')), app, input, faults, expect })`. It runs the project's brokers and
 * init services once, without publishing a port. Throws `ConfigError` for an invalid project, or if
 * an init service does not finish.
 */
export async function composeSettings(
  file: string | readonly string[],
  options: ComposeOptions = {},
): Promise<ComposeSettings> {
  checkOptionNames('of composeSettings', options, OPTIONS)
  const files = [file].flat()
  if (
    files.length === 0 ||
    files.some((each) => typeof each !== 'string' || ['', '-'].includes(each))
  ) {
    throw new ConfigError('expected the path of a Compose file, or a list of paths')
  }

  const { skip = [], cluster, timeout = '60s', signal, onNote = printNote } = options
  const release = cluster?.protocol ?? cluster?.properties?.[RELEASE_SETTING]
  const protocol = typeof release === 'string' ? release : undefined
  const query = { files, skip: [skip].flat(), protocol, timeoutMs: parseDurationMs(timeout) }
  const state = await describeProject(query, onNote, signal)

  const gaps = state.unfinished.map(
    (name) => `${name} did not finish, so topics or configs may be missing`,
  )
  if (gaps.length > 0 && options.partial !== true) {
    throw new ConfigError(
      `${files.join(', ')}: ${gaps.join('; ')}. To continue with what exists, add --compose-partial, or partial: true in a scenario file`,
    )
  }

  const { settings, notes } = adoptProject(state, options)
  onNote(`From ${files.join(', ')}:`)
  for (const line of [...notes, ...gaps.map((gap) => `warning: ${gap}`)]) onNote(`  ${line}`)
  return settings
}

async function describeProject(
  query: Omit<ProjectQuery, 'scratch'>,
  onNote: (line: string) => void,
  signal: AbortSignal | undefined,
): Promise<ProjectState> {
  assertRuntimeSupports('compose')
  signal?.throwIfAborted()
  const scratch = temporaryDirectory()
  const killer = new AbortController()
  const child = new ChildCalls<DescribeCalls>(
    '../../../cli/compose/describe-process',
    import.meta.url,
    killer.signal,
    {
      onNotice: ({ text }: { readonly text: string }) => onNote(text),
    },
  )
  const abort = (): void => void child.call('abort').catch(() => undefined)
  signal?.addEventListener('abort', abort)

  try {
    return await child.call('describe', { ...query, scratch })
  } catch (error) {
    signal?.throwIfAborted()
    throw new ConfigError(`cannot run the Compose project: ${messageOf(error)}`)
  } finally {
    signal?.removeEventListener('abort', abort)
    killer.abort()
    await child.ended
    removeDirectory(scratch)
  }
}

function printNote(line: string): void {
  process.stderr.write(`${line}\n`)
}
