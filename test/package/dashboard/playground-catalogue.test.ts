// Completes every lesson and challenge of the playground in Chromium, and repeats each run in Node.
// ONLY=acks,keys selects some of them, and SCREENSHOTS=DIR saves a picture of every round.
import type { Page } from 'playwright-core'
import { expect, it, vi } from 'vitest'
import type { LessonSummary } from '../../../fixture/observer/model/lesson-state.ts'
import { Playground } from '../../../teaching/playground/playground.ts'
import { SOLUTIONS, type TimedActions } from '../../support/playground/challenge-solutions.ts'
import { challengeVerdict, performAction } from '../../support/playground/sandbox-panel.ts'
import { checkPage } from '../support/browser.ts'
import {
  button,
  checkVisible,
  choose,
  expectSameRunInNode,
  nextFrames,
  openPlayground,
  playheadMs,
  setSpeed,
  textOf,
  whenStatus,
} from '../support/playground.ts'

const only = process.env['ONLY']?.split(',')
const isSelected = ({ name }: { readonly name: string }) => only?.includes(name) ?? true
const catalogue = await new Playground().catalogue()
const lessons = catalogue.lessons.filter(isSelected)
const challenges = catalogue.challenges.filter(isSelected)

// Each test has many runs, and each of its waits has a timeout of its own.
vi.setConfig({ testTimeout: 1_800_000 })

const QUESTION = ['.lessons legend', '.lessons fieldset label', '.lessons form .primary']
const RESULT = ['.lessons .question', '.lessons .answer']
/** Each partition, node and client that the flow view draws. */
const PICTURE = '.flow .canvas > :not(svg, .flights)'
/** A round's subject, in the views where it is not the whole view. Earlier timelines follow it. */
const SUBJECTS: Readonly<Record<string, string>> = {
  Flow: PICTURE,
  Windows: '.windows > :is(.empty, article:first-of-type)',
}

// One page serves all lessons, which also shows that a run does not depend on the runs before it.
it.skipIf(lessons.length === 0)(
  'completes every lesson, with the trace that Node has',
  async () => {
    const page = await openPlayground()
    const audited = new Set<string>()
    await whenStatus(page, 'Waiting')
    await setSpeed(page, 20)
    for (const lesson of lessons) {
      if (lesson !== catalogue.lessons[0]) await choose(page, 'lesson', lesson.title)
      const answer = await completeLesson(page, lesson, audited)
      const { current } = (await expectSameRunInNode(page)).activity.lesson!
      expect(current).toMatchObject({ lesson: lesson.name, phase: 'observed', result: { answer } })
      expect(current!.round!.number).toBe(current!.round!.count)
    }
    await page.reload()
    await button(page, 'Lessons and more').click()
    const marked = (badge: string) =>
      page
        .locator('dialog a', { has: page.getByText(badge) })
        .locator('strong')
        .allInnerTexts()
    await expect.poll(() => marked('✓ Done')).toEqual(lessons.map(({ title }) => title))
    const recorded = catalogue.lessons.filter(({ isRecorded }) => isRecorded)
    expect(await marked('Recording')).toEqual(recorded.map(({ title }) => title))
  },
)

it.skipIf(challenges.length === 0)(
  'solves every challenge, with the trace that Node has',
  async () => {
    const page = await openPlayground('#flow?sandbox')
    const solutions: Readonly<Record<string, TimedActions>> = SOLUTIONS
    await whenStatus(page, 'Running')
    for (const { name, title } of challenges) {
      await choose(page, 'challenge', title)
      await whenStatus(page, 'Running')
      await button(page, 'Pause').click()
      expect(await textOf(challengeVerdict(page))).toBe('Not solved yet')
      await checkVisible(page, `challenge-${name}`, ['.sandbox .verdict', '.counter', PICTURE])
      await setSpeed(page, 5)
      for (const [afterMs, action] of solutions[name]!) {
        await playFor(page, afterMs)
        await performAction(page, action)
      }
      await setSpeed(page, 20)
      await button(page, 'Play').click()
      await challengeVerdict(page)
        .getByText('Solved', { exact: true })
        .waitFor({ timeout: 180_000 })
      const { sandbox } = (await expectSameRunInNode(page)).activity
      expect(sandbox?.challenge).toMatchObject({ title, verdict: 'solved' })
      const { acknowledged, lost, duplicated } = sandbox!.counts
      expect(await page.locator('.counter dd').allInnerTexts()).toEqual(
        [acknowledged, lost, duplicated].map(String),
      )
      await checkVisible(page, `challenge-${name}-solved`, ['.sandbox .verdict', '.counter'])
      await setSpeed(page, 1)
    }
    await checkPage(page, 'playground-challenge')
    await button(page, 'Lessons and more').click()
    expect(await page.locator('dialog').getByText('✓ Done').count()).toBe(challenges.length)
  },
)

/** Returns the last answer. `audited` has the kinds of screen that axe has already checked. */
async function completeLesson(page: Page, lesson: LessonSummary, audited: Set<string>) {
  const panel = page.getByRole('region', { name: 'Lesson', exact: true })
  const check = async (number: number, phase: string, texts: readonly string[]) => {
    const name = `${lesson.name}-${number}-${phase}`
    await nextFrames(page)
    const view = await page.locator('nav [aria-current=page]').innerText()
    await checkVisible(page, name, [...texts, SUBJECTS[view] ?? 'main'])
    expect.soft(await page.locator('.canvas > .empty').count(), name).toBe(0)
    const screen = `${view}-${phase}`.toLowerCase()
    if (!audited.has(screen)) await checkPage(page, `playground-${screen}`)
    audited.add(screen)
  }
  const whenShown = async (selector: string) => {
    const problem = page.locator('.lessons .problem, .notice')
    await panel.locator(selector).or(problem).first().waitFor()
    expect(await problem.allInnerTexts(), `problems in ${lesson.name}`).toEqual([])
    await whenStatus(page, 'Waiting')
  }
  for (let number = 1; ; number += 1) {
    await whenShown('form .primary')
    expect(await panel.locator('.recorded').count()).toBe(lesson.isRecorded ? 1 : 0)
    await check(number, 'question', QUESTION)
    const choices = await panel.locator('fieldset label').allInnerTexts()
    await panel.getByRole('radio').first().check()
    await panel.locator('form .primary').click()
    await whenShown('.answer')
    await check(number, 'result', RESULT)
    const answer = (await textOf(panel.locator('.answer'))).replace('Observed: ', '')
    expect(choices, `the answer of ${lesson.name}, round ${number}`).toContain(answer)
    if ((await button(page, 'Continue').count()) === 0) return answer
    await button(page, 'Continue').click()
  }
}

/** Plays, and pauses again once at least this much simulated time has passed. */
async function playFor(page: Page, ms: number) {
  if (ms === 0) return
  const untilMs = (await playheadMs(page)) + ms
  await button(page, 'Play').click()
  // The page pauses itself, because a round trip to the test may take seconds of simulated time.
  await page.evaluate(`(async () => {
    const slider = document.querySelector('.scrubber input')
    while (slider.valueAsNumber < ${untilMs}) await new Promise(requestAnimationFrame)
    document.querySelector('.time-controls .play').click()
  })()`)
}
