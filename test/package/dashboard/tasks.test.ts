// The daily tasks in Chromium. A Kafka client or a REST API verifies each effect.
import kafkajs, { type Admin, type Kafka } from 'kafkajs'
import type { Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { kraftService, REGISTRY_AND_CONNECT } from '../../support/compose/project-folder.ts'
import { checkPage, collectTexts, MARKUP, openPage } from '../support/browser.ts'
import { runDashboard, startDashboard } from '../support/dashboard.ts'

interface Session {
  readonly page: Page
  readonly kafka: Kafka
  readonly admin: Admin
  readonly control: Awaited<ReturnType<typeof startDashboard>>['control']
  readonly open: (fragment: string) => Promise<unknown>
  readonly check: (screen: string) => Promise<void>
}

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const follow = (page: Page, name: string) =>
  page.getByRole('main').getByRole('link', { name, exact: true }).click()
const column = (page: Page, name: string, index: number) =>
  page.getByRole('table', { name, exact: true }).locator(`td:nth-child(${index})`).allTextContents()
const press = (page: Page, name: string) =>
  page.getByRole('dialog').getByRole('button', { name, exact: true }).click()

async function closeWith(page: Page, name: string) {
  await press(page, name)
  await page.getByRole('dialog').waitFor({ state: 'detached' })
}

async function manage(page: Page, action: string) {
  await click(page, 'Manage')
  await click(page, action)
}

async function startProject() {
  const services = {
    kafka: kraftService(await findFreePort(), { KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false' }),
    ...REGISTRY_AND_CONNECT,
  }
  return runDashboard('compose', { 'compose.yaml': JSON.stringify({ services }) })
}

it.each([
  ['start', 1366, 768, () => startDashboard('--brokers 1 --registry --connect 1')],
  ['compose', 390, 844, startProject],
])('does the daily tasks under kafkette %s at %dx%d', async (command, width, height, start) => {
  const { url, control, kafka: clientOf } = await start()
  const kafka = clientOf('tasks')
  const admin = kafka.admin()
  await admin.connect()
  onTestFinished(() => admin.disconnect())

  const page = await openPage(`${url}/#topics`, { viewport: { width, height }, timezoneId: 'UTC' })
  const session: Session = {
    page,
    kafka,
    admin,
    control,
    open: (fragment) => page.goto(`${url}/${fragment}`),
    check: (screen) => checkPage(page, `${command}-${screen}`),
  }

  await createAndConfigureTopic(session)
  await resetAndDeleteGroup(session)
  await browseSchemas(session)
  await manageConnector(session)
  await emptyAndDeleteTopic(session)
})

async function createAndConfigureTopic({ page, admin, check }: Session) {
  await click(page, 'Create topic')
  await page.getByLabel('Name').fill('my orders')
  await page.getByLabel('Partitions').fill('1')
  await press(page, 'Create')
  await page.getByRole('dialog').getByRole('alert').getByText('my orders').waitFor()
  await check('create-topic')
  await page.getByLabel('Name').fill('orders')
  await closeWith(page, 'Create')

  await follow(page, 'Partitions')
  await manage(page, 'Add partitions')
  await closeWith(page, 'Add partitions')
  await expect.poll(() => column(page, 'partitions', 1)).toEqual(['0', '1'])
  await expect.poll(() => admin.fetchTopicOffsets('orders')).toHaveLength(2)

  const resources = [
    { type: kafkajs.ConfigResourceTypes.TOPIC, name: 'orders', configNames: ['retention.ms'] },
  ]
  const retention = async () => {
    const described = await admin.describeConfigs({ resources, includeSynonyms: false })
    return described.resources[0]?.configEntries[0]?.configValue
  }
  const inherited = await retention()
  await follow(page, 'Configuration')
  await page.getByLabel('Filter configs').fill('retention')
  await click(page, 'Edit retention.ms')
  await page.getByLabel('Value').fill('86400000')
  await closeWith(page, 'Save')
  await expect.poll(retention).toBe('86400000')
  await check('configs')

  await click(page, 'Reset retention.ms')
  await closeWith(page, 'Reset')
  await expect.poll(retention).toBe(inherited)
}

async function resetAndDeleteGroup({ page, kafka, admin, control, check }: Session) {
  const records = [0, 0, 0, 1, 1].map((partition) => ({ partition, value: 'a' }))
  await control('POST', 'topics/orders/records', { records })
  const consumer = kafka.consumer({ groupId: MARKUP, maxWaitTimeInMs: 100 })
  await consumer.connect()
  onTestFinished(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async () => undefined })

  const committed = async () => {
    const [topic] = await admin.fetchOffsets({ groupId: MARKUP })
    return topic?.partitions.sort((a, b) => a.partition - b.partition).map(({ offset }) => offset)
  }
  await expect.poll(committed).toEqual(['3', '2'])

  await follow(page, 'Consumers')
  await follow(page, MARKUP)
  await click(page, 'Reset offsets')
  await press(page, 'Reset offsets')
  await page.getByText('UNKNOWN_MEMBER_ID, because the group has active members').waitFor()
  await check('reset')
  await consumer.disconnect()
  await closeWith(page, 'Cancel')
  expect(await committed()).toEqual(['3', '2'])

  await click(page, 'Reset offsets')
  await page.getByLabel('Reset to').selectOption('time')
  await page.getByLabel('Local time').fill('2999-01-01T00:00')
  await expect.poll(() => column(page, 'new offsets', 3)).toEqual(['log end: 3', 'log end: 2'])
  await page.getByLabel('Topic', { exact: true }).selectOption('orders')
  await page.getByLabel('Partition', { exact: true }).selectOption('0')
  await page.getByLabel('Reset to').selectOption('shift')
  await page.getByLabel('Shift').fill('-2')
  await expect.poll(() => column(page, 'new offsets', 3)).toEqual(['1'])
  expect(await column(page, 'new offsets', 2)).toEqual(['3'])
  await closeWith(page, 'Reset offsets')

  await click(page, 'Delete group')
  await closeWith(page, 'Cancel')
  expect(await committed()).toEqual(['1', '2'])
  await click(page, 'Delete group')
  await closeWith(page, 'Delete group')
  await page.waitForURL(/#groups$/)
  expect((await admin.listGroups()).groups.map(({ groupId }) => groupId)).not.toContain(MARKUP)
}

async function browseSchemas({ page, control, open, check }: Session) {
  const { url } = (await control('GET', 'registry')) as { url: string }
  const register = async (
    subject: string,
    name: string,
    fields: object[],
    references: object[],
  ) => {
    const schema = JSON.stringify({ type: 'record', name, fields })
    const response = await fetch(`${url}/subjects/${encodeURIComponent(subject)}/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema, references }),
    })
    expect(response.status).toBe(200)
  }
  const price = { name: 'price', type: 'Money' }
  const note = { name: 'note', type: 'string', default: '' }
  const references = [{ name: 'Money', subject: MARKUP, version: 1 }]
  await register(MARKUP, 'Money', [{ name: 'cents', type: 'long', doc: MARKUP }], [])
  await register('orders-value', 'Order', [price], references)
  await register('orders-value', 'Order', [price, note], references)

  await open('#topics?id=orders&tab=schemas')
  await page.getByText('Compatibility: BACKWARD').waitFor()
  expect(JSON.parse(await page.locator('ins').innerText())).toEqual(note)
  await check('subject')
  await page.getByLabel('Version').selectOption('1')
  await page.getByText('"note"').waitFor({ state: 'detached' })

  await follow(page, `${MARKUP} v1`)
  await page.getByText(JSON.stringify(MARKUP)).waitFor()
  await follow(page, 'Schemas')
  await page.getByLabel('Filter subjects').fill('ORDERS')
  await expect.poll(() => column(page, 'subjects', 2)).toEqual(['Avro · 2 versions · BACKWARD'])
  await check('subjects')
}

async function manageConnector({ page, control, open, check }: Session) {
  const { url } = (await control('GET', 'connect')) as { url: string }
  const stored = async () => (await fetch(`${url}/connectors/archive/config`)).json()
  const editor = page.getByLabel('Config', { exact: true })

  await open('#connect')
  await follow(page, 'New connector')
  await page.getByRole('button', { name: 'FileStreamSinkConnector' }).click()
  await expect.poll(() => editor.inputValue()).toMatch(/FileStreamSinkConnector\ntopics=/)

  const config = {
    'connector.class': 'FileStreamSink',
    topics: 'orders',
    file: '/dev/null',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'consumer.override.ssl.key.password': 'canary',
  }
  await page.getByLabel('Name', { exact: true }).fill('archive')
  await editor.fill(JSON.stringify({ ...config, 'task.max': MARKUP, file: '${OUTPUT}' }))
  await page
    .getByRole('listitem', { name: 'task.max' })
    .getByText(/Error.*tasks\.max/)
    .waitFor()
  await page
    .getByRole('listitem', { name: 'file' })
    .getByText('Not checked', { exact: true })
    .waitFor()
  await check('connector-check')

  await editor.fill(JSON.stringify(config))
  await click(page, 'Create connector')
  await closeWith(page, 'Create')
  await expect.poll(() => column(page, 'instances of archive', 2)).toEqual(['RUNNING', 'RUNNING'])
  expect(await stored()).toEqual({ ...config, name: 'archive' })

  await follow(page, 'Edit connector archive')
  const shown = await editor.inputValue()
  expect(shown).not.toContain('canary')
  await editor.fill(shown.replace('{', '{"tasks.max": 2,'))
  await click(page, 'Save changes')
  await closeWith(page, 'Save')

  await click(page, 'Delete connector archive')
  await closeWith(page, 'Cancel')
  expect(await stored()).toEqual({ ...config, name: 'archive', 'tasks.max': '2' })
  await click(page, 'Delete connector archive')
  await closeWith(page, 'Delete connector')
  await expect.poll(stored).toMatchObject({ error_code: 404 })
}

async function emptyAndDeleteTopic({ page, admin, open, check }: Session) {
  const countRecords = async () =>
    (await admin.fetchTopicOffsets('orders')).reduce(
      (sum, { low, high }) => sum + Number(high) - Number(low),
      0,
    )

  await open('#topics')
  await expect.poll(() => column(page, 'topics', 1)).toEqual(['orders'])
  await page.getByLabel('Internal topics').check()
  await page.getByLabel('Filter topics').fill('SCHEMAS')
  await expect.poll(() => column(page, 'topics', 1)).toEqual(['_schemas'])
  await check('topics')

  await open('#topics?id=orders')
  for (const action of ['Empty topic', 'Delete topic']) {
    await manage(page, action)
    await page.getByText('the records in 2 partitions (5 offsets').waitFor()
    await closeWith(page, 'Cancel')
  }
  expect(await countRecords()).toBe(5)

  const notices = await collectTexts(page, '.toast')
  await manage(page, 'Empty topic')
  await closeWith(page, 'Empty topic')
  expect(await countRecords()).toBe(0)

  await manage(page, 'Delete topic')
  await closeWith(page, 'Delete topic')
  await expect.poll(() => admin.listTopics()).not.toContain('orders')
  await expect.poll(notices).toContain('Deleted topic orders.')
}
