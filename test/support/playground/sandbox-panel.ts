import type { Locator, Page } from 'playwright-core'
import type { MachineAction } from '../../../dashboard/model/machine-actions.ts'
import type { SandboxAction } from '../../../teaching/model/sandbox.ts'

const VERBS: Readonly<Record<MachineAction | 'remove', string>> = {
  kill: 'Kill',
  pause: 'Pause',
  start: '(Start|Resume)',
  stop: 'Stop',
  'power-cut': 'Cut power',
  wipe: 'Wipe disk',
  'lose-responses': 'Lose responses',
  remove: 'Remove',
}
const LABELS: Readonly<Record<string, string>> = {
  keys: 'Different keys',
  rate: 'Records per second',
  commit: 'Commit',
  processing: 'Processing (ms)',
}

/** The element whose text is the verdict, such as `Solved`, followed by the evidence. */
export function challengeVerdict(page: Page): Locator {
  return page.locator('.sandbox .verdict')
}

/** Performs the action in the picture or in the sandbox panel, as a student would. */
export async function performAction(page: Page, action: SandboxAction): Promise<void> {
  await operate(page, action)

  const dialogs = page.locator('dialog[open]')
  while ((await dialogs.count()) > 0) await page.keyboard.press('Escape')
}

async function operate(page: Page, action: SandboxAction): Promise<void> {
  switch (action.kind) {
    case 'run-test':
      return press(page.locator('.sandbox'), 'Run the test')
    case 'add-broker':
      return edit(page, 'Add a broker')
    case 'repair':
      return edit(page, 'Repair everything')
    case 'add-worker':
      return edit(page, 'Add a Connect worker')
    case 'elect-preferred':
      return edit(page, 'Elect preferred leaders')
    case 'add-partitions':
      return press(await openTopics(page), `Add a partition: ${action.topic}`)
    case 'reassign':
      return press(await openTopics(page), `Reassign replicas: ${action.topic}`)
    case 'add-topic':
    case 'add-producer':
    case 'add-consumer': {
      const { kind, ...values } = action
      await edit(page, kind.replace('add-', 'Add a '))
      return submit(page, values)
    }
    case 'inject': {
      const { name, target } = action
      await edit(page, 'Inject a fault')
      return submit(page, target === 'all' ? { name } : { name, target })
    }
    case 'add-source':
    case 'add-sink':
      await edit(page, 'Add a connector')
      return submit(page, { type: action.kind.slice('add-'.length), topic: action.topic })
    case 'send':
      await openMenu(page, action.target)
      return submit(page, { key: action.key ?? '', value: action.value })
    case 'set':
    case 'set-topic': {
      const { kind, target, name, value } = action
      const dialog = await (kind === 'set' ? openMenu(page, target) : openTopics(page))
      const row = dialog.getByRole('group', { name: `${LABELS[name] ?? name} of ${target}` })
      await press(row, value)
      return row.getByRole('button', { name: value, exact: true, pressed: true }).waitFor()
    }
    case 'cut':
    case 'heal': {
      const label = action.from === undefined ? 'Heal all links' : nameOf(action.from)
      return press(await openMenu(page, action.target), label)
    }
    default:
      return press(await openMenu(page, action.target), new RegExp(`^${VERBS[action.kind]} `))
  }
}

/** Only the flow view has the picture. */
async function openMenu(page: Page, target: string): Promise<Locator> {
  const hasPicture = (await page.locator('.flow').count()) > 0
  if (!hasPicture) await edit(page, 'Machines and connectors')

  await press(
    page.locator(hasPicture ? '.flow' : '.machines'),
    `More actions for ${nameOf(target)}`,
  )
  return page.locator('.machine-menu dialog')
}

async function openTopics(page: Page): Promise<Locator> {
  await press(page.locator('.sandbox'), 'Topics')
  return page.getByRole('dialog', { name: 'Topics' })
}

async function edit(page: Page, item: string): Promise<void> {
  await press(page.locator('.sandbox'), 'Edit')
  await press(page.locator('.sandbox .menu'), item)
}

function nameOf(target: string): string {
  return target
    .replace(/^[bn](\d)$/, 'broker $1')
    .replace(/^c(\d)$/, 'controller 10$1')
    .replace(/^all$/, 'everything')
    .replace(/^(brokers|controllers|clients)$/, 'all $1')
}

/** A consumer that has restarted is drawn twice until its old member's session times out. */
function press(scope: Locator, name: string | RegExp): Promise<void> {
  return scope.getByRole('button', { name, exact: true }).first().click()
}

async function submit(page: Page, values: Record<string, string | number>): Promise<void> {
  const form = page.locator('dialog[open] form')
  await form.waitFor()

  for (const [name, value] of Object.entries(values)) {
    const select = form.locator(`select[name="${name}"]`)
    if ((await select.count()) > 0) await select.selectOption(String(value))
    else await form.locator(`input[name="${name}"]`).fill(String(value))
  }

  await form.getByRole('button').click()
  await form.waitFor({ state: 'detached' })
}
