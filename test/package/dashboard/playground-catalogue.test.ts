// Takes the playground's course in Chromium, and repeats each lesson's run in Node.
// ONLY=acks,keys selects some lessons, and SCREENSHOTS=DIR saves pictures of every round.
import type { Page } from 'playwright-core'
import { expect, it, vi } from 'vitest'
import type { CourseStep } from '../../../teaching/model/glossary.ts'
import type { LessonSummary } from '../../../teaching/model/lesson-state.ts'
import { findUntaughtTerms, newTerms } from '../../../teaching/model/taught.ts'
import { Playground } from '../../../teaching/playground/playground.ts'
import { CORE } from '../../support/tiers/core-tests.ts'
import { checkPage } from '../support/browser.ts'
import { findPictureProblems } from '../support/picture.ts'
import {
  atLessonSizes,
  button,
  checkVisible,
  choose,
  expectSameRunInNode,
  openPlayground,
  setSpeed,
  textOf,
  whenStatus,
} from '../support/playground.ts'

const only = process.env['ONLY']?.split(',')
const catalogue = await new Playground().catalogue()
const lessons = catalogue.lessons.filter(({ name }) => only?.includes(name) ?? true)

// The course has many runs, and each of its waits has a timeout of its own.
vi.setConfig({ testTimeout: 1_800_000 })

const TEXTS = {
  question: ['.lessons .context', '.lessons legend', '.lessons fieldset label'],
  result: ['.lessons .question', '.lessons .answer', '.lessons .explanation'],
}
const AUDITED_WIDTH = { question: 1366, result: 390 }
/** Each node, group and client that the flow view draws. */
const PICTURE = '.flow .stage article'
/** A round's subject, where it is not the picture. */
const SUBJECTS: Readonly<Record<string, string>> = {
  schemas: 'main',
  windows: '.windows > :is(.empty-state, article:first-of-type)',
  mirroring: '.mirror tr',
}
/** By how many pixels the sticky action covers the round's text. */
const COVERED_PX = `document.querySelector('.lessons :is(.context, .explanation)').getBoundingClientRect().bottom -
  document.querySelector('.lessons .guide-action').getBoundingClientRect().top`

const panel = (page: Page) => page.getByRole('region', { name: 'Lesson', exact: true })

it('opens on a moving cluster, one sentence and one button', CORE, async () => {
  const page = await openPlayground()
  await whenStatus(page, 'Running')
  const picture = () => page.getByRole('main').innerText()
  await expect.poll(picture).toContain('kitchen')
  await expect.poll(picture).not.toBe(await picture())

  await button(page, 'Pause').click()
  const controls = page.locator(':is(button, a, input, select, summary):visible')
  expect(await controls.allInnerTexts()).toEqual(['', 'Lessons and more', 'Start the course'])
  await atLessonSizes(page, async (width) => {
    await checkVisible(page, 'welcome', ['.welcome p', '.primary', PICTURE])
    await checkPage(page, `playground-welcome-${width}`)
  })

  await button(page, 'Lessons and more').click()
  await page.getByRole('link', { name: 'Open the sandbox' }).click()
  await page.locator('.counter').waitFor()
  await page.goBack()
  await button(page, 'Start the course').waitFor()
  expect(page.url()).not.toContain('#')

  // This is the key that da99d549 wrote.
  await page.evaluate("localStorage.setItem('kafkette-completed:lesson:keys', '')")
  await page.reload()
  await button(page, 'Continue with 2.1 Consumer groups').click()
  await panel(page).getByRole('heading', { name: '2.1 Consumer groups' }).waitFor()
})

it('shows later controls on request, and keeps the progress of a visit without storage', async () => {
  const page = await openPlayground('#flow?lesson=compaction')
  await page.addInitScript(
    "Object.defineProperty(window, 'localStorage', { get() { throw new Error('Denied') } })",
  )
  await page.reload()
  await whenStatus(page, 'Waiting')
  expect(await button(page, 'Next message').count()).toBe(0)

  await setSpeed(page, 20)
  await predict(page)
  await button(page, 'Continue').click()
  await predict(page)

  await button(page, 'Lessons and more').click()
  await page.getByRole('link', { name: '3.2 Log compaction ✓ Done' }).waitFor()
  await page.getByLabel('Show all labels and controls').check()
  await button(page, 'Close').click()
  await button(page, 'Next message').waitFor()

  await button(page, 'Lesson options').click()
  await button(page, 'Glossary').click()
  expect(await page.locator('dialog dt').last().innerText()).toBe('Topic')
  await checkPage(page, 'playground-glossary')
})

it('offers the exercise of a finished lesson, in the language that the student chooses', async () => {
  const page = await openPlayground('#flow?lesson=groups', {
    viewport: { width: 390, height: 664 },
  })
  await whenStatus(page, 'Waiting')
  await setSpeed(page, 20)
  await predict(page)
  expect(await button(page, 'Exercise').count()).toBe(0)

  await button(page, 'Continue').click()
  await predict(page)
  await atLessonSizes(page, () => checkVisible(page, 'finished', ['.guide-action button']))
  await button(page, 'Exercise').click()

  const dialog = page.getByRole('dialog', { name: 'Exercise: rebalance' })
  await dialog.getByText('Lose no order when the group rebalances.').waitFor()
  await dialog.getByRole('tab', { name: 'Python' }).click()
  expect(await textOf(dialog.locator('pre'))).toBe(
    'kafkette exercise init course --language python cd course kafkette exercise run rebalance',
  )
  await checkPage(page, 'playground-exercise')
})

// One page serves all lessons, which also shows that a run does not depend on the runs before it.
it('completes every lesson, with the trace that Node has', async () => {
  const page = await openPlayground()
  const audited = new Set<string>()
  await button(page, 'Start the course').click()
  await whenStatus(page, 'Waiting')
  await setSpeed(page, 20)

  for (const lesson of lessons) {
    if (lesson !== catalogue.lessons[0]) {
      if (only === undefined) await button(page, `Next lesson: ${lesson.title}`).click()
      else await choose(page, 'lesson', lesson.title)
    }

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
})

/** Returns the last answer. `audited` has the kinds of screen that axe has already checked. */
async function completeLesson(page: Page, lesson: LessonSummary, audited: Set<string>) {
  const { name, isRecorded } = lesson

  for (let number = 1; ; number += 1) {
    await whenShown(page, 'form .primary')
    expect(await panel(page).locator('.recorded').count()).toBe(isRecorded ? 1 : 0)
    await checkScreen(page, [name, number, 'question'], audited)
    const choices = await panel(page).locator('fieldset label').allInnerTexts()

    await predict(page, `${name}-${number}-incident`)
    await checkScreen(page, [name, number, 'result'], audited)
    const answer = (await textOf(panel(page).locator('.answer'))).replace('Observed: ', '')
    expect(choices, `the answer of ${name}, round ${number}`).toContain(answer)

    if ((await button(page, 'Continue').count()) === 0) return answer
    await button(page, 'Continue').click()
  }
}

/** Runs the round's action to its result, and continues after each loss or duplicate. */
async function predict(page: Page, name = 'incident') {
  await panel(page).getByRole('radio').first().check()
  await panel(page).locator('form .primary').click()

  for (;;) {
    await whenShown(page, '.answer, form .callout')
    if ((await panel(page).locator('.answer').count()) > 0) return

    await atLessonSizes(page, async (width) => {
      await checkVisible(page, name, ['.lessons .callout', '.primary', PICTURE])
      expect.soft(await findPictureProblems(page), `${name} at ${width}`).toEqual([])
    })
    await button(page, 'Continue').click()
  }
}

async function whenShown(page: Page, selector: string) {
  const problem = page.locator('.lessons .problem, .notice')
  await panel(page).locator(selector).or(problem).first().waitFor()
  expect(await problem.allInnerTexts()).toEqual([])
  await button(page, 'Play').waitFor()
}

async function checkScreen(page: Page, step: CourseStep, audited: Set<string>) {
  const [lesson, , screen] = step
  const name = step.join('-')
  const kind = `${lesson in SUBJECTS ? lesson : 'flow'}-${screen}`

  await atLessonSizes(page, async (width) => {
    const [coveredPx, problems] = await Promise.all([
      page.evaluate(COVERED_PX),
      findPictureProblems(page),
      checkVisible(page, name, [...TEXTS[screen], '.primary', SUBJECTS[lesson] ?? PICTURE]),
    ])
    expect.soft(coveredPx, `covered text in ${name} at ${width}`).toBeLessThan(1)
    expect.soft(problems, `${name} at ${width}`).toEqual([])

    if (!audited.has(kind) && width === AUDITED_WIDTH[screen])
      await checkPage(page, `playground-${kind}`)
  })
  audited.add(kind)

  const texts = await page.locator('.lessons .step, main').allInnerTexts()
  expect.soft(findUntaughtTerms(texts.join('\n'), step), `untaught terms in ${name}`).toEqual([])
  for (const { definition } of newTerms(step)) expect(texts[0]).toContain(definition)
  expect.soft(await page.locator('.primary').count(), name).toBe(1)
  expect.soft(await page.locator('.canvas > .empty').count(), name).toBe(0)
}
