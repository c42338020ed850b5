import type { Catalogue, Setup } from '../observer/model/playground.ts'
import { ConfigError } from '../src/base/errors.ts'
import type { Activity } from './activity.ts'

export interface PlaygroundOptions {
  /** A teacher's lessons, which are listed first. */
  readonly lessons?: readonly never[]
}

const loadScenarios = () => import('./scenarios/scenario-activity.ts')
const loadChallenges = () => import('./challenges/challenge-activity.ts')

export async function listActivities(_options: PlaygroundOptions): Promise<Catalogue> {
  return {
    lessons: [],
    challenges: (await loadChallenges()).listChallenges(),
    scenarios: (await loadScenarios()).listScenarios(),
  }
}

/**
 * Returns a function that creates the activity anew, each time that its run is repeated. Throws
 * `ConfigError` for an unknown name or setting.
 */
export async function activityFactory(
  setup: Setup,
  seed: number,
  _options: PlaygroundOptions,
): Promise<() => Activity> {
  switch (setup.kind) {
    case 'sandbox': {
      const { SandboxActivity } = await import('./sandbox/sandbox-activity.ts')
      return () => new SandboxActivity(seed)
    }
    case 'challenge':
      return (await loadChallenges()).challengeFactory(setup.name, seed)
    case 'scenario':
      return (await loadScenarios()).scenarioFactory(setup.name, seed)
    default:
      throw new ConfigError(`Unknown kind of run "${setup.kind}"`)
  }
}
