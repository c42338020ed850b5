import { describe, expect, it } from 'vitest'
import type { NodeView } from '../../../../../broker/index.ts'
import { StateWatch } from '../../../../../scenarios/simulator/run/state-watch.ts'
import type { StateCheck } from '../../../../../scenarios/simulator/state/state-check.ts'

const VIEW = { nodeId: 1 } as NodeView
const event = (kind: string) => ({ atMs: 0, node: 'b1', kind, fields: {} })

function watched(hooks: Partial<StateCheck> = {}): { watch: StateWatch; calls: string[] } {
  const calls: string[] = []
  const watch = new StateWatch(() => 7)
  watch.use([
    { atBarrier: () => calls.push('barrier'), ...hooks },
    { afterNode: ({ nodeId }) => calls.push(`node ${nodeId}`) },
  ])
  return { watch, calls }
}

describe('StateWatch', () => {
  it('checks the node that ran, and no node after a network event', () => {
    const { watch, calls } = watched()
    watch.afterStep(VIEW)
    watch.afterStep(null)
    expect(calls).toEqual(['node 1'])
  })

  it('runs one barrier at the end of a step in which a leader changed', () => {
    const { watch, calls } = watched()
    watch.onEvent(event('partition.leader-changed'))
    watch.onEvent(event('partition.leader-changed'))
    expect(calls).toEqual([])
    watch.afterStep(VIEW)
    watch.afterStep(VIEW)
    expect(calls).toEqual(['node 1', 'barrier', 'node 1'])
  })

  it('runs a barrier every 2,000 steps', () => {
    const { watch, calls } = watched()
    for (let step = 0; step < 4000; step += 1) watch.afterStep(null)
    expect(calls).toEqual(['barrier', 'barrier'])
  })

  it('records violations with their time, and counts evaluations', () => {
    const { watch } = watched({
      atEnd: () => {
        watch.evaluated('log-matching')
        watch.violated('log-matching', 'two logs differ')
      },
    })
    expect(watch.hasViolation).toBe(false)
    watch.atEnd()
    expect(watch.violations).toEqual([
      { invariant: 'log-matching', message: 'two logs differ', atMs: 7 },
    ])
    expect([...watch.counts()]).toEqual([['log-matching', 1]])
  })
})
