// The playground points at a loss, and says why a partition has stopped, in Chromium.
import { expect, it } from 'vitest'
import type { Setup } from '../../../teaching/model/playground.ts'
import { encodeLink, type TimedAction } from '../../../teaching/playground/link.ts'
import { checkPage } from '../support/browser.ts'
import { findPictureProblems } from '../support/picture.ts'
import {
  atBothSizes,
  button,
  checkVisible,
  openPlayground,
  textOf,
  whenStatus,
} from '../support/playground.ts'

/** Opens the run, paused at `atMs`. */
function openRun(setup: Setup, actions: readonly TimedAction[], atMs: number) {
  return openPlayground(`#flow?run=${encodeLink({ setup, seed: 1, actions })}&at=${atMs}`)
}

it('pauses at a loss, on which the picture and the verdict agree', async () => {
  const actions: TimedAction[] = [
    [6_000_000, { kind: 'set', target: 'producer-1', name: 'acks', value: '1' }],
    [8_000_000, { kind: 'cut', target: 'b1', from: 'brokers' }],
    [11_000_000, { kind: 'kill', target: 'b1' }],
  ]
  const page = await openRun({ kind: 'challenge', name: 'lose-a-record' }, actions, 13_000)
  await page.locator('.note.stall').getByText('has not elected another yet').waitFor()

  await button(page, 'Play').click()
  const note = await textOf(page.locator('.note.incident'))
  await whenStatus(page, 'Paused')

  const lost = Number(/(\d+) records are lost/.exec(note)?.[1])
  expect(await page.locator('.stage .cell.lost').count()).toBe(lost)
  expect(await textOf(page.locator('.guide'))).toContain(`Missing: ${lost} acknowledged records.`)
  await atBothSizes(page, async () => {
    await checkVisible(page, 'loss', ['.note.incident', '.stage .cell.lost', '.guide .primary'])
    expect(await findPictureProblems(page)).toEqual([])
  })
  await checkPage(page, 'playground-loss')

  await button(page, 'Play').click()
  await whenStatus(page, 'Running')
})

it('shows the waiting records, and says that no election is possible', async () => {
  const actions: TimedAction[] = [
    [6_000_000, { kind: 'kill', target: 'c1' }],
    [7_000_000, { kind: 'kill', target: 'b2' }],
  ]
  const page = await openRun({ kind: 'sandbox' }, actions, 17_000)

  const cause = 'no election is possible because the controller is down'
  await page.locator('.note.stall').getByText(cause).waitFor()
  const producer = page.getByRole('article', { name: 'producer-1' })
  expect(await textOf(producer)).toMatch(/\d\d waiting/)

  await atBothSizes(page, async () => {
    await checkVisible(page, 'stall', ['.note.stall'])
    expect(await findPictureProblems(page)).toEqual([])
  })
})

it('injects a fault by name', async () => {
  const page = await openRun({ kind: 'sandbox' }, [], 6000)
  await button(page, 'Edit').click()
  await button(page, 'Inject a fault').click()

  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Fault', { exact: true }).selectOption('stop-all')
  await dialog.getByRole('button', { name: 'Inject', exact: true }).click()
  await dialog.waitFor({ state: 'detached' })

  await expect.poll(() => textOf(page.locator('body'))).toContain('The cluster was shut down')
})
