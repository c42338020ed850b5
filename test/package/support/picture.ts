// Checks the geometry of the flow view as the browser has drawn it.
import type { Page } from 'playwright-core'

/**
 * Lists each text, message or button that covers a cell, each name that is cut, and each note whose
 * text overflows. The list is empty in the other views. Pause the run first.
 */
export function findPictureProblems(page: Page) {
  return page.evaluate<string[]>(FIND_PROBLEMS)
}

const FIND_PROBLEMS = `(async () => {
  // A new size takes a frame to be measured, and another to be drawn.
  for (let count = 0; count < 3; count += 1) await new Promise(requestAnimationFrame)

  const TOLERANCE_PX = 2
  const all = (selector) => [...document.querySelectorAll('.flow .stage :is(' + selector + ')')]
  const nameOf = (element) => element.ariaLabel || element.textContent || element.className
  const overlap = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > TOLERANCE_PX &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > TOLERANCE_PX

  const problems = []
  const cells = all('.cell').map((cell) => ({ cell, rect: cell.getBoundingClientRect() }))
  for (const label of all('.cell, .token, .handle, .note, button, b, p, span, strong')) {
    if (label.parentElement.closest('.cell, .token, .row-details') !== null) continue

    const bounds = label.getBoundingClientRect()
    const covered = cells.find(({ cell, rect }) => !label.contains(cell) && overlap(bounds, rect))
    if (covered) problems.push('"' + nameOf(label) + '" covers ' + covered.cell.title)
  }

  for (const text of all('.client b, .client .status, .team b, .node-name > b, .replica-name span, .note')) {
    const isCut = text.scrollWidth > text.clientWidth + 1 || text.scrollHeight > text.clientHeight + 2 * TOLERANCE_PX
    if (isCut) problems.push('"' + nameOf(text) + '" is cut')
  }
  return problems
})()`
