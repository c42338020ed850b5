import type { Locator, Page } from 'playwright-core'
import type { MachineAction, SandboxAction } from '../../../fixture/observer/model/sandbox.ts'

const VERBS: Readonly<Record<MachineAction | 'remove', string>> = {
  kill: 'Kill',
  pause: 'Pause',
  start: '(Start|Resume)',
  stop: 'Stop',
  'power-cut': 'Cut power',
  wipe: 'Wipe disk',
  'lose-responses': 'Lose responses',
  heal: 'Heal',
  remove: 'Remove',
}
const LABELS: Readonly<Record<string, string>> = {
  keys: 'Different keys',
  rate: 'Records per second',
  commit: 'Commit',
  processing: 'Processing (ms)',
}
const SECTIONS: readonly (readonly [RegExp, string])[] = [
  [/^[bcn]\d$/, 'Brokers'],
  [/^producer-/, 'Producers'],
  [/^consumer-/, 'Consumers'],
  [/^(worker|source|sink)-/, 'Connect'],
]

/** The element whose text is the verdict, such as `Solved`, followed by the evidence. */
export function challengeVerdict(page: Page): Locator {
  return page.locator('.sandbox .verdict')
}

/** Performs the action with the sandbox panel's own controls, as a student would. */
export async function performAction(page: Page, action: SandboxAction): Promise<void> {
  const panel = page.locator('.sandbox')
  const show = (section: string) => press(group(panel, 'Controls'), section)
  const pressIn = (section: string, name: string) => show(section).then(() => press(panel, name))
  const submitIn = (section: string, label: string, values: Record<string, string | number>) =>
    show(section).then(() => submit(panel, label, values))
  switch (action.kind) {
    case 'run-test':
      return press(panel, 'Run the test')
    case 'add-broker':
      return pressIn('Brokers', 'Add a broker')
    case 'repair':
      return pressIn('Brokers', 'Repair everything')
    case 'add-worker':
      return pressIn('Connect', 'Add a worker')
    case 'elect-preferred':
      return pressIn('Topics', 'Elect preferred leaders')
    case 'add-partitions':
      return pressIn('Topics', `Add a partition: ${action.topic}`)
    case 'reassign':
      return pressIn('Topics', `Reassign replicas: ${action.topic}`)
    case 'add-topic': {
      const { topic, partitions, replicas } = action
      return submitIn('Topics', 'Add a topic', { topic, partitions, replicas })
    }
    case 'add-producer':
      return submitIn('Producers', 'Add a producer', { topic: action.topic })
    case 'add-consumer': {
      const { topic, protocol } = action
      return submitIn('Consumers', 'Add a consumer', { topic, protocol, group: action.group })
    }
    case 'add-source':
    case 'add-sink':
      return submitIn('Connect', 'Add a connector', {
        type: action.kind.slice('add-'.length),
        topic: action.topic,
      })
    case 'send':
      return submitIn('Producers', `Send one record: ${action.target}`, {
        key: action.key ?? '',
        value: action.value,
      })
    case 'set':
    case 'set-topic': {
      const { kind, target, name, value } = action
      await show(kind === 'set' ? sectionOf(target) : 'Topics')
      return press(group(panel, `${LABELS[name] ?? name} of ${target}`), value)
    }
    case 'cut':
      await show(sectionOf(action.target))
      await expand(panel, action.target)
      return press(
        group(panel, `Cut ${titleOf(action.target)} off from`),
        titleOf(action.from).toLowerCase(),
      )
    default:
      await show(sectionOf(action.target))
      if (!['kill', 'pause', 'start'].includes(action.kind)) await expand(panel, action.target)
      return press(panel, new RegExp(`^${VERBS[action.kind]}: ${titleOf(action.target)}$`))
  }
}

function sectionOf(target: string): string {
  return SECTIONS.find(([pattern]) => pattern.test(target))?.[1] ?? 'Scenario'
}

function titleOf(target: string): string {
  return target.replace(/^[bn](\d)$/, 'Broker $1').replace(/^c(\d)$/, 'Controller 10$1')
}

function group(panel: Locator, name: string): Locator {
  return panel.getByRole('group', { name, exact: true })
}

function press(scope: Locator, name: string | RegExp): Promise<void> {
  return scope.getByRole('button', { name, exact: true }).click()
}

async function expand(panel: Locator, target: string): Promise<void> {
  const more = panel.getByRole('button', {
    name: `More: ${titleOf(target)}`,
    exact: true,
    expanded: false,
  })
  if ((await more.count()) > 0) await more.click()
}

async function submit(
  panel: Locator,
  label: string,
  values: Record<string, string | number>,
): Promise<void> {
  const form = panel.locator(`form[aria-label="${label}"]`)
  if (!(await form.isVisible())) await panel.locator(`summary[aria-label="${label}"]`).click()
  for (const [name, value] of Object.entries(values)) {
    const select = form.locator(`select[name="${name}"]`)
    if ((await select.count()) > 0) await select.selectOption(String(value))
    else await form.locator(`input[name="${name}"]`).fill(String(value))
  }
  await form.getByRole('button').click()
}
