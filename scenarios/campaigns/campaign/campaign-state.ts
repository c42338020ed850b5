import {
  appendFileSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { withInvariantCodes, withInvariantNames } from '../../simulator/invariants.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { swarmText, type Swarm } from '../../simulator/swarm/swarm-profile.ts'
import type { SeedOutcome } from './seed-outcome.ts'

const FILE = 'seeds.jsonl'
const CHUNK_BYTES = 1_048_576
const NEWLINE = 0x0a

/** The first line of a state file. Results from another commit cannot be reused. */
export interface CampaignHeader extends Swarm {
  readonly commit: string
}

/** The outcomes of a campaign on disk, one JSON line each, written as seeds finish. */
export class CampaignState {
  readonly path: string

  private constructor(path: string) {
    this.path = path
  }

  /** Starts a new state file, replacing any existing one. */
  static create(folder: string, header: CampaignHeader): CampaignState {
    const state = new CampaignState(join(folder, FILE))
    mkdirSync(dirname(state.path), { recursive: true })
    writeFileSync(state.path, `${JSON.stringify(header)}\n`)
    return state
  }

  /** Loads the existing state. Throws `ConfigError` if it belongs to another campaign. */
  static resume(
    folder: string,
    header: CampaignHeader,
  ): { readonly state: CampaignState; readonly done: readonly SeedOutcome[] } {
    const state = new CampaignState(join(folder, FILE))
    if (!existsSync(state.path)) return { state: CampaignState.create(folder, header), done: [] }
    const lines = jsonLines(state.path)
    const found = lines.next().value as CampaignHeader | undefined
    const { commit, profile, size } = header
    if (found?.commit !== commit || found.profile !== profile || found.size !== size) {
      const what = found === undefined ? 'nothing' : describe(found)
      throw new ConfigError(
        `${state.path} contains ${what}, not ${describe(header)}; omit --resume to start over`,
      )
    }
    const done = [...lines] as readonly SeedOutcome[]
    // Rewrite the file so that new lines are not appended to a partially written one.
    const temporary = `${state.path}.tmp`
    writeFileSync(temporary, '')
    for (const value of [found, ...done])
      appendFileSync(temporary, `${JSON.stringify(value, withInvariantCodes)}\n`)
    renameSync(temporary, state.path)
    return { state, done }
  }

  add(outcome: SeedOutcome): void {
    appendFileSync(this.path, `${JSON.stringify(outcome, withInvariantCodes)}\n`)
  }
}

function describe(header: CampaignHeader): string {
  return `${swarmText(header)} at commit ${header.commit}`
}

/** Streams values up to the first invalid line. A large file does not fit in one string. */
function* jsonLines(path: string): Generator<unknown, undefined> {
  const file = openSync(path, 'r')
  try {
    const chunk = Buffer.alloc(CHUNK_BYTES)
    let rest: Buffer = Buffer.alloc(0)
    for (let length = readSync(file, chunk); length > 0; length = readSync(file, chunk)) {
      let bytes = Buffer.concat([rest, chunk.subarray(0, length)])
      for (let end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE)) {
        try {
          yield JSON.parse(bytes.toString('utf8', 0, end), withInvariantNames)
        } catch {
          return undefined
        }
        bytes = bytes.subarray(end + 1)
      }
      rest = bytes
    }
    return undefined
  } finally {
    closeSync(file)
  }
}
