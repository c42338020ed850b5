import { expect, it } from 'vitest'
import { PagePlayer } from '../../../../teaching/app/playground/player.ts'
import type { Setup } from '../../../../teaching/model/playground.ts'
import { Playground } from '../../../../teaching/playground/playground.ts'
import { SOLUTIONS } from '../../../support/playground/challenge-solutions.ts'
import { LONG } from '../../../support/tiers/long-tests.ts'

const SANDBOX: Setup = { kind: 'sandbox' }

function until(player: PagePlayer, holds: () => boolean) {
  return new Promise<void>((resolve) => {
    if (holds()) resolve()
    player.subscribe(() => holds() && resolve())
  })
}

/** Resolves when the run is prepared, with a player that has seen one animation frame. */
async function start(setup: Setup) {
  const player = new PagePlayer(new Playground())
  await player.load({ setup, seed: 1 })
  await player.traceHash()
  player.setMode('playing')
  await player.tick(0)
  return player
}

const elapsedMs = ({ state: { run } }: PagePlayer) => run!.atMs - run!.startMs

it('plays at the chosen speed, with one call at a time, and does not jump after a gap', async () => {
  const player = await start(SANDBOX)
  player.configure({ speed: 0.5 })
  const shownMs: number[] = []
  const unsubscribe = player.subscribe(() => shownMs.push(Math.round(elapsedMs(player))))
  await Promise.all([player.tick(20), player.tick(40), player.tick(60)])
  unsubscribe()
  expect(shownMs).toEqual([10, 30])

  player.toggle()
  await player.tick(100)
  player.toggle()
  await player.tick(200)
  expect(elapsedMs(player)).toBeCloseTo(30)

  player.configure({ speed: 0.01 })
  await player.tick(60_000)
  expect(elapsedMs(player)).toBeCloseTo(32.5)
})

it('leaves a long seek where it is, and shows no frame on the way', async () => {
  const player = await start(SANDBOX)
  const { frame, run } = player.state
  const seeking = player.seek(80_000_000)
  await until(player, () => player.state.run!.atMs > run!.atMs)
  expect(player.state).toMatchObject({ mode: 'paused', run: { phase: 'seeking' } })
  expect(player.state.frame).toBe(frame)

  await Promise.all([player.stopSeeking(), seeking])
  expect(player.state.run).toMatchObject({ targetMs: null, atMs: player.state.frame.atMs })
  expect(player.state.run!.atMs).toBeGreaterThan(run!.atMs)
})

it('keeps its run when a link is rejected, and opens a link paused at its time', async () => {
  const player = await start(SANDBOX)
  await player.tick(100)
  const { run, frame } = player.state
  const hash = await player.traceHash()
  await expect(player.load({ link: '!' })).rejects.toThrow('The link is damaged')
  expect(player.state).toMatchObject({ run, runNumber: 1 })

  await player.load({ link: run!.link, atMs: run!.atMs })
  expect(await player.traceHash()).toBe(hash)
  expect(player.state).toMatchObject({ mode: 'paused', runNumber: 2, frame })
})

it('pauses when a lesson waits, resumes with an action, and skips to the result', async () => {
  const player = await start({ kind: 'lesson', name: 'records' })
  const phase = () => player.state.activity.lesson?.current?.phase
  // The viewer may play a lesson that is waiting.
  await player.tick(100)
  expect(player.state).toMatchObject({ mode: 'playing', speed: 'auto', run: { phase: 'waiting' } })
  player.toggle()
  player.setMode('skipping')
  await expect(player.act({ kind: 'next-round' })).rejects.toThrow('no result yet')
  expect(player.state.mode).toBe('paused')

  await player.act({ kind: 'predict', choice: 0 })
  expect([player.state.mode, phase()]).toEqual(['playing', 'acting'])
  player.setMode('skipping')
  while (player.state.mode === 'skipping') await player.tick(100)
  expect([player.state.mode, phase()]).toEqual(['paused', 'observed'])
})

it('leaves a paused sandbox paused after an action', async () => {
  const player = await start(SANDBOX)
  player.toggle()
  await player.act({ kind: 'kill', target: 'b1' })
  expect(player.state.mode).toBe('paused')
  expect(player.state.frame.nodes[0]).toMatchObject({ id: 1, process: 'killed' })
})

it('resumes for a prediction that replaces a later one', async () => {
  const player = await start({ kind: 'lesson', name: 'records' })
  await player.tick(100)
  await player.act({ kind: 'predict', choice: 0 })
  await player.seek(0)
  await player.act({ kind: 'predict', choice: 1 })
  expect(player.state.mode).toBe('playing')
})

it('keeps playing after an action in a scenario that has ended', LONG, async () => {
  const player = await start({ kind: 'scenario', name: 'failover-clean' })
  await player.act({ kind: 'add-broker' })
  player.setMode('skipping')
  while (player.state.mode === 'skipping') await player.tick(0)
  expect(player.state).toMatchObject({ mode: 'paused', activity: { scenario: { outcome: null } } })
  player.setMode('skipping')
  expect(player.state.mode).toBe('paused')

  await player.act({ kind: 'kill', target: 'b1' })
  await player.tick(0)
  await player.tick(100)
  expect(player.state.mode).toBe('playing')
})

it('selects no message at a step of a recording, which has none', async () => {
  const player = await start({ kind: 'lesson', name: 'windows' })
  await player.act({ kind: 'predict', choice: 0 })
  await player.step(1)
  expect(player.state).toMatchObject({ mode: 'paused', selected: null })
})

/** Plays for this much simulated time, or until the run pauses itself. */
async function play(player: PagePlayer, ms: number) {
  const endMs = elapsedMs(player) + ms
  player.setMode('paused')
  player.setMode('playing')
  for (let nowMs = 0; player.state.mode === 'playing' && elapsedMs(player) < endMs; nowMs += 100) {
    await player.tick(nowMs)
  }
}

it(
  'pauses at a loss, where the verdict and the counter agree, but not in a link',
  LONG,
  async () => {
    const player = await start({ kind: 'challenge', name: 'lose-a-record' })
    for (const [afterMs, action] of SOLUTIONS['lose-a-record']) {
      await play(player, afterMs)
      await player.act(action)
    }
    await play(player, 10_000)

    const { mode, incident, activity, run } = player.state
    const { counts, challenge } = activity.sandbox!
    expect(mode).toBe('paused')
    expect(incident).toMatchObject({
      kind: 'lost',
      count: counts.lost,
      atMs: Math.round(run!.atMs),
    })
    expect(challenge?.evidence).toContain(`Missing: ${counts.lost} acknowledged records.`)

    // The recent past comes from snapshots.
    await player.step(-1)
    expect(player.state).toMatchObject({ incident: null, frame: { incidents: [] } })
    await play(player, 10_000)
    expect(player.state.incident).toEqual(incident)

    await play(player, 1000)
    expect(player.state).toMatchObject({ mode: 'playing', incident: null })

    await player.load({ link: run!.link, atMs: run!.atMs + 1000 })
    await player.traceHash()
    expect(player.state).toMatchObject({ incident: null, frame: { incidents: [incident] } })

    await player.seek(run!.atMs + 21_000)
    expect(player.state.frame.incidents).toEqual([])
  },
)

it('pauses once for several duplicates and the repeats that they cause', LONG, async () => {
  const player = await start({ kind: 'challenge', name: 'write-a-duplicate' })
  const pauses = []
  for (const [, action] of SOLUTIONS['write-a-duplicate']) {
    await player.act(action)
    await play(player, 2000)
    pauses.push(player.state.incident?.kind)
    await play(player, 1000)
  }

  const { counts, groups } = player.state.activity.sandbox!
  expect(pauses).toEqual([undefined, 'duplicated', undefined])
  expect(counts.duplicated).toBeGreaterThan(1)
  expect(player.state.frame.incidents).toMatchObject([
    { kind: 'duplicated', count: counts.duplicated },
    { kind: 'repeated', count: groups[0]!.repeated },
  ])
})

it('skips past an incident to the result, which still shows it', async () => {
  const player = await start({ kind: 'lesson', name: 'idempotence' })
  await player.act({ kind: 'predict', choice: 0 })
  player.setMode('skipping')
  while (player.state.mode === 'skipping') await player.tick(100)

  expect(player.state).toMatchObject({
    run: { phase: 'waiting' },
    incident: null,
    frame: { incidents: [{ kind: 'duplicated' }] },
  })
})
