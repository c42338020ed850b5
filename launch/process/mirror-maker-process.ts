import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Distribution } from './distribution.ts'
import { LaunchedProcess } from './launched-process.ts'
import { writeProperties, type Properties } from './properties.ts'

/** The mm2.properties that clusters with one broker need. */
export const SINGLE_REPLICA: Properties = {
  'replication.factor': '1',
  'checkpoints.topic.replication.factor': '1',
  'heartbeats.topic.replication.factor': '1',
  'offset-syncs.topic.replication.factor': '1',
  'config.storage.replication.factor': '1',
  'offset.storage.replication.factor': '1',
  'status.storage.replication.factor': '1',
}

/** Writes mm2.properties to `directory` and launches a dedicated MirrorMaker, without waiting. */
export function launchMirrorMaker(
  distribution: Distribution,
  directory: string,
  properties: Properties,
): LaunchedProcess {
  mkdirSync(directory, { recursive: true })
  const file = writeProperties(join(directory, 'mm2.properties'), properties)
  return new LaunchedProcess([...distribution.command('connect-mirror-maker'), file], {
    name: `${distribution.name} MirrorMaker`,
    cwd: directory,
    detached: true,
  })
}
