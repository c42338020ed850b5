import type { ComponentChildren, JSX } from 'preact'

export type Tone = 'neutral' | 'good' | 'warn' | 'bad' | 'accent'

/** The states of groups, lag, transactions, connectors and processes, in lower case. */
const STATE_TONES: ReadonlyMap<string, Tone> = new Map(
  Object.entries({
    good: 'running stable ok completecommit',
    warn: 'paused unassigned restarting preparingrebalance completingrebalance assigning reconciling warn ongoing preparecommit prepareabort',
    bad: 'stopped killed failed err stop stall rewind completeabort prepareepochfence',
  }).flatMap(([tone, states]) => states.split(' ').map((state) => [state, tone as Tone] as const)),
)

interface BadgeProps {
  readonly tone?: Tone
  readonly children: ComponentChildren
}

export function Badge({ tone = 'neutral', children }: BadgeProps): JSX.Element {
  return <span class={`badge ${tone}`}>{children}</span>
}

export function StateBadge({ state }: { readonly state: string }): JSX.Element {
  return <Badge tone={STATE_TONES.get(state.toLowerCase())}>{state}</Badge>
}
