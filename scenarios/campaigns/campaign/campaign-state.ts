import { appendFileSync, existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { open } from 'node:fs/promises'
import { attempt } from '../../../src/base/attempt.ts'
import { withInvariantCodes, withInvariantNames } from '../../simulator/invariants.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { checkOutputs, writeOutput } from '../../../src/real/output-file.ts'
import { swarmText, type Swarm } from '../../simulator/swarm/swarm-profile.ts'
import type { SeedOutcome } from './seed-outcome.ts'

const FILE = 'seeds.jsonl'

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

  /** Starts a new state file, replacing that of an earlier campaign. */
  static create(folder: string, header: CampaignHeader): CampaignState {
    const state = new CampaignState(join(folder, FILE))
    checkOutputs([{ option: '--out', path: state.path, format: 'campaign' }])

    mkdirSync(dirname(state.path), { recursive: true })
    writeOutput('--out', state.path, `${JSON.stringify(header)}\n`)
    return state
  }

  /** Loads the existing state. Throws `ConfigError` if it belongs to another campaign. */
  static async resume(
    folder: string,
    header: CampaignHeader,
  ): Promise<{ readonly state: CampaignState; readonly done: readonly SeedOutcome[] }> {
    const state = new CampaignState(join(folder, FILE))
    if (!existsSync(state.path)) return { state: CampaignState.create(folder, header), done: [] }
    const [found, ...done] = (await readJsonLines(state.path)) as [
      CampaignHeader?,
      ...SeedOutcome[],
    ]
    const { commit, profile, size } = header
    if (found?.commit !== commit || found.profile !== profile || found.size !== size) {
      const what = found === undefined ? 'nothing' : describe(found)
      throw new ConfigError(
        `${state.path} contains ${what}, not ${describe(header)}; omit --resume to start over`,
      )
    }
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

/** Reads up to the first invalid line. A large file does not fit in one string. */
async function readJsonLines(path: string): Promise<readonly unknown[]> {
  await using file = await open(path)
  const values: unknown[] = []

  // Nothing would wait for the stream's own close, and Windows cannot replace an open file.
  for await (const line of file.readLines({ autoClose: false })) {
    const value = attempt((): unknown => JSON.parse(line, withInvariantNames))
    if (value === null) break
    values.push(value)
  }
  return values
}
