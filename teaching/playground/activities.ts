import type { Lesson } from '../lessons/index.ts'
import type { Catalogue, Setup } from '../model/playground.ts'
import type { Activity } from './activity.ts'

export interface PlaygroundOptions {
  /** A teacher's lessons, which are listed first. */
  readonly lessons?: readonly Lesson[]
}

const loadLessons = () => import('./lessons/lesson-activity.ts')
const loadScenarios = () => import('./scenarios/scenario-activity.ts')
const loadChallenges = () => import('./challenges/challenge-activity.ts')

export async function listActivities(options: PlaygroundOptions): Promise<Catalogue> {
  return {
    lessons: (await loadLessons()).listPageLessons(options.lessons),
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
  options: PlaygroundOptions,
): Promise<() => Activity> {
  switch (setup.kind) {
    case 'welcome': {
      const { WelcomeActivity } = await import('./lessons/welcome-activity.ts')
      return () => new WelcomeActivity(seed, options.lessons)
    }
    case 'sandbox': {
      const { SandboxActivity } = await import('./sandbox/sandbox-activity.ts')
      return () => new SandboxActivity(seed)
    }
    case 'challenge':
      return (await loadChallenges()).challengeFactory(setup.name, seed)
    case 'lesson':
      return (await loadLessons()).lessonFactory(setup, seed, options.lessons)
    case 'scenario':
      return (await loadScenarios()).scenarioFactory(setup.name, seed)
  }
}
