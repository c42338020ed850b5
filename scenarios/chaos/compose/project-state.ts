// The contract with cli/compose/describe-process.ts, which has the tools that init services call.
import type { ReleaseName } from '../../../fixture/internal.ts'

export type ProjectConfigs = Readonly<Record<string, string>>

export interface ProjectTopic {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
  /** Only the topic's own overrides. */
  readonly configs: ProjectConfigs
}

/** What a Compose project has once its init services have run. */
export interface ProjectState {
  readonly brokers: number
  /** The oldest release of any broker. */
  readonly release: ReleaseName
  /** The static and dynamic configs of the first broker, without secrets. */
  readonly properties: ProjectConfigs
  /** Sorted by name. */
  readonly topics: readonly ProjectTopic[]
  readonly hasRegistry: boolean
  /** Descriptions of the rest of the project's state, such as "2 ACLs". */
  readonly others: readonly string[]
  /** The services whose scripts did not finish, and may have had more topics or configs to set. */
  readonly unfinished: readonly string[]
}

export interface ProjectQuery {
  readonly files: readonly string[]
  readonly skip: readonly string[]
  readonly protocol: string | undefined
  readonly timeoutMs: number
  /** A directory that the caller removes. */
  readonly scratch: string
}

export type DescribeCalls = {
  readonly describe: (query: ProjectQuery) => Promise<ProjectState>
  /** Makes `describe` stop its servers and reject. */
  readonly abort: () => void
}
