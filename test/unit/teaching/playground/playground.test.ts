import { describe, expect, it } from 'vitest'
import { applyPatch, EMPTY_FRAME } from '../../../../dashboard/model/frame-patch.ts'
import type { Action, ActivityState, Setup, Update } from '../../../../teaching/model/playground.ts'
import {
  decodeLink,
  encodeLink,
  MAX_ACTIONS,
  MAX_LINK_LENGTH,
} from '../../../../teaching/playground/link.ts'
import { Playground } from '../../../../teaching/playground/playground.ts'
import { kafkajsInTheBox, powerCutAll } from '../../../../scenarios/catalogue/plans.ts'
import { runPlan } from '../../../../scenarios/simulator/run/run-plan.ts'
import { LONG } from '../../../support/tiers/long-tests.ts'

const SANDBOX: Setup = { kind: 'sandbox' }
const KILL: Action = { kind: 'kill', target: 'b1' }

/** Keeps the state that a page would show. */
class Viewer {
  readonly api = new Playground()
  frame = EMPTY_FRAME
  feed: Update['feed'] = null
  activity: ActivityState = {}
  last!: Update

  async show(call: Promise<Update>): Promise<this> {
    this.last = await call
    this.frame = applyPatch(this.frame, this.last.patch)
    this.feed = this.last.feed ?? this.feed
    this.activity = this.last.activity ?? this.activity
    return this.last.phase === 'seeking' ? this.show(this.api.advance(0)) : this
  }

  async play(ms: number, everyMs = ms): Promise<void> {
    const endMs = this.last.atMs + ms
    while (this.last.atMs < endMs - 0.001 && this.last.phase === 'running') {
      await this.show(this.api.advance(Math.min(everyMs, endMs - this.last.atMs)))
    }
  }
}

function start(setup: Setup, seed = 1): Promise<Viewer> {
  const viewer = new Viewer()
  return viewer.show(viewer.api.start(setup, seed))
}

function open(link: string, atMs?: number): Promise<Viewer> {
  const viewer = new Viewer()
  return viewer.show(viewer.api.open(link, atMs))
}

const linkOf = (json: unknown) => Buffer.from(JSON.stringify(json)).toString('base64url')

describe('a link', () => {
  it('repeats a run that was played, stepped and changed', LONG, async () => {
    const first = await start(SANDBOX, 5)
    await first.play(700, 16.7)
    await first.show(first.api.step(true))
    await first.show(first.api.act(KILL))
    await first.show(first.api.act({ kind: 'add-source', topic: 'orders' }))
    await first.play(9000, 333)
    await first.show(first.api.act({ kind: 'start', target: 'b1' }))
    await first.play(4000, 50)

    const second = await open(first.last.link, first.last.atMs)
    expect(await second.api.traceHash()).toBe(await first.api.traceHash())
    expect(second.last).toMatchObject({ link: first.last.link, warning: null, error: null })
    expect(second.activity).toEqual(first.activity)
    expect(second.frame.messages).toEqual(first.frame.messages)
    expect(await (await start(SANDBOX, 6)).api.traceHash()).not.toBe(await first.api.traceHash())
  })

  it('repeats the feed, although it reads no frame after each action', async () => {
    const first = await start(SANDBOX)
    await first.show(first.api.act({ kind: 'cut', target: 'b1', from: 'b2' }))
    await first.play(100)
    await first.show(first.api.act({ kind: 'heal', target: 'b1' }))
    await first.play(100)
    expect((await open(first.last.link, first.last.atMs)).feed).toEqual(first.feed)
  })

  it('gets a warning if its run had another trace', async () => {
    const { last } = await start(SANDBOX)
    const { last: opened } = await open(encodeLink({ ...decodeLink(last.link), check: '0' }))
    expect(opened.warning).toContain('another version')
  })

  it('fails with a message if an action cannot be repeated', async () => {
    const actions = [[20_000_000, { kind: 'kill', target: 'b9' }]]
    const { last } = await open(linkOf({ format: 1, setup: SANDBOX, seed: 1, actions }))
    expect(last.phase).toBe('failed')
    expect(last.error).toMatch(/^Action 1 of the link cannot be repeated: .*b9/)
  })

  const valid = { format: 1, setup: SANDBOX, seed: 1, actions: [] }
  const repair = { kind: 'repair' }
  it.each([
    ['is empty', '', 'damaged'],
    ['has other characters', '<b>', 'damaged'],
    ['is cut off', linkOf(valid).slice(0, -5), 'damaged'],
    ['is too long', 'A'.repeat(MAX_LINK_LENGTH + 1), 'the limit is 64000'],
    [
      'is deeply nested',
      Buffer.from('['.repeat(20_000) + ']'.repeat(20_000)).toString('base64url'),
      'invalid',
    ],
    ['is null', linkOf(null), 'invalid'],
    ['has another format', linkOf({ ...valid, format: 2 }), 'expected format 1'],
    ['has a negative seed', linkOf({ ...valid, seed: -1 }), 'link.seed'],
    ['has an unknown action', linkOf({ ...valid, actions: [[1, { kind: 'x' }]] }), 'actions[0][1]'],
    [
      'has unordered actions',
      linkOf({
        ...valid,
        actions: [
          [2, repair],
          [1, repair],
        ],
      }),
      'time order',
    ],
    [
      'has too many actions',
      linkOf({ ...valid, actions: Array.from({ length: MAX_ACTIONS + 1 }, () => [1, repair]) }),
      'at most 500',
    ],
    [
      'names no scenario',
      linkOf({ ...valid, setup: { kind: 'scenario', name: 'lost-ak' } }),
      '"lost-ack"',
    ],
  ])('is rejected if it %s', async (_, link, message) => {
    await expect(new Playground().open(link)).rejects.toThrow(message)
  })
})

describe('the playhead', () => {
  it('steps through the same messages and frames in both directions', async () => {
    const viewer = await start(SANDBOX)
    // Fast playing leaves no snapshots, so stepping back past this point repeats the run.
    await viewer.play(3000)
    const seen = []
    for (let count = 0; count < 12; count += 1) {
      await viewer.show(viewer.api.back(false))
      seen.unshift({ message: viewer.last.message, frame: viewer.frame })
    }
    for (const { message, frame } of seen.slice(1)) {
      await viewer.show(viewer.api.step(false))
      expect({ message: viewer.last.message, frame: viewer.frame }).toEqual({ message, frame })
      const arrived = frame.messages.find(({ id }) => id === message)
      expect(arrived).toMatchObject({ status: 'arrived', arrivalMs: frame.atMs })
      expect(arrived?.kind).not.toBe('routine')
      expect((await viewer.api.inspect(message!))?.title).toContain(arrived?.api)
    }
    expect(new Set(seen.map(({ message }) => message)).size).toBe(12)
  })

  it('keeps later actions while it moves, and drops them for a new action', LONG, async () => {
    const viewer = await start(SANDBOX)
    const processes = () => viewer.frame.nodes.map(({ process }) => process).slice(0, 2)
    await viewer.play(500, 20)
    const { atMs: beforeMs } = viewer.last
    const hash = await viewer.api.traceHash()
    await viewer.play(500, 20)
    await viewer.show(viewer.api.act(KILL))

    await viewer.show(viewer.api.seek(beforeMs))
    expect(processes()).toEqual(['running', 'running'])
    expect(await viewer.api.traceHash()).toBe(hash)
    await viewer.play(600, 20)
    expect(processes()).toEqual(['killed', 'running'])

    await viewer.show(viewer.api.seek(beforeMs))
    await viewer.show(viewer.api.act({ kind: 'kill', target: 'b2' }))
    expect(viewer.last.endMs).toBe(beforeMs)
    await viewer.play(600, 20)
    expect(processes()).toEqual(['running', 'killed'])
    expect(decodeLink(viewer.last.link).actions).toHaveLength(1)
  })

  it('returns from the past to the end of the run', async () => {
    const viewer = await start(SANDBOX)
    await viewer.play(300, 20)
    const { frame, last } = viewer
    await viewer.show(viewer.api.back(true))
    await viewer.show(viewer.api.seek(last.endMs))
    expect([viewer.last.atMs, viewer.frame]).toEqual([last.endMs, frame])
  })

  it('shows a failure again after a look at the past', async () => {
    const actions = [[9_000_000, { kind: 'kill', target: 'b9' }]]
    const viewer = await open(linkOf({ format: 1, setup: SANDBOX, seed: 1, actions }))
    await viewer.show(viewer.api.back(true))
    await viewer.play(Infinity, 20)
    await viewer.show(viewer.api.back(true))
    expect(viewer.last.phase).toBe('running')
    await viewer.show(viewer.api.seek(10_000))
    expect(viewer.last).toMatchObject({ phase: 'failed', atMs: 9000 })
  })

  it('does not count the actions that a new one discards against the limit', async () => {
    const actions = Array.from({ length: MAX_ACTIONS }, () => [9_000_000, { kind: 'repair' }])
    const viewer = await open(linkOf({ format: 1, setup: SANDBOX, seed: 1, actions }), 8990)
    await viewer.play(20, 10)
    await expect(viewer.api.act(KILL)).rejects.toThrow('cannot hold any more actions')
    await viewer.show(viewer.api.seek(8990))
    await viewer.show(viewer.api.act(KILL))
    expect(decodeLink(viewer.last.link).actions).toEqual([[8_990_000, KILL]])
  })

  it('rejects an impossible action or time, and changes nothing', async () => {
    const viewer = await start(SANDBOX)
    const [{ link }, hash] = [viewer.last, await viewer.api.traceHash()]
    await expect(viewer.api.act({ kind: 'kill', target: 'b9' })).rejects.toThrow('b9')
    await expect(viewer.api.seek(Number.NaN)).rejects.toThrow('Expected a time')
    await expect(viewer.api.open('!')).rejects.toThrow('damaged')
    await viewer.show(viewer.api.seek(0))
    expect([viewer.last.link, await viewer.api.traceHash()]).toEqual([link, hash])
  })
})

describe('a scenario', () => {
  it("has the command's trace and verdict", LONG, async () => {
    const viewer = await start({ kind: 'scenario', name: powerCutAll.name }, 3)
    await viewer.play(Infinity, 777.7)
    const { traceHash } = runPlan(powerCutAll.plan(3))
    expect(await viewer.api.traceHash()).toBe(traceHash)
    const outcome = { verdict: 'pass', summary: powerCutAll.lesson }
    expect(viewer.activity.scenario).toMatchObject({ notes: [], outcome })
  })

  it('has no verdict once the viewer has changed it', LONG, async () => {
    const viewer = await start({ kind: 'scenario', name: kafkajsInTheBox.name })
    await viewer.show(viewer.api.act({ kind: 'add-broker' }))
    await viewer.show(viewer.api.act({ kind: 'add-producer', topic: 't' }))
    await viewer.play(Infinity, 1000)
    expect(viewer.last.phase).toBe('waiting')
    const notes = [expect.stringContaining('no verdict')]
    expect(viewer.activity.scenario).toMatchObject({ notes, outcome: null })
    expect(viewer.activity.sandbox?.counts.acknowledged).toBeGreaterThan(0)
  })
})
