import type { Profile } from '../plan/plan.ts'
import type { Sampler } from './sampler.ts'
import type { SwarmSize } from './swarm-size.ts'

export const SWARM_PROFILES = [
  'data',
  'groups',
  'quorum',
  'connect',
  'transactions',
  'shares',
  'voters',
  'all',
] as const
export type SwarmProfile = Profile | 'all'

/** The settings that, together with a seed, determine a plan. */
export interface Swarm {
  readonly profile: SwarmProfile
  readonly size: SwarmSize
}

const ALL: readonly (readonly [Profile, number])[] = [
  ['data', 40],
  ['groups', 20],
  ['quorum', 15],
  ['connect', 10],
  ['transactions', 15],
]

export function swarmText({ profile, size }: Swarm): string {
  return size === 'full' ? `profile ${profile}` : `profile ${profile} (${size})`
}

/** Returns the `npm run sim` flags that select this swarm. */
export function swarmFlags({ profile, size }: Swarm): readonly string[] {
  return [`--profile ${profile}`, ...(size === 'full' ? [] : [`--size ${size}`])]
}

export function profileOf(requested: SwarmProfile, sampler: Sampler): Profile {
  return requested === 'all' ? sampler.weighted('profile', ALL) : requested
}
