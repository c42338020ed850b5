import { afterAll, beforeAll, expect, onTestFinished } from 'vitest'
import { kafkaOf } from '../../support/client/kafkajs.ts'
import { eventually } from '../../support/eventually.ts'
import { UserProject } from './user-project.ts'

/** Runs the installed `kafkette start --dashboard` until the test ends. */
export function startDashboard(flags: string, files: Record<string, string> = {}) {
  return runDashboard(`start --port 0 ${flags}`, files)
}

/** The same for any command that has `--dashboard`. */
export async function runDashboard(
  args: string,
  files: Record<string, string>,
  onEnd: (stop: () => Promise<void>) => void = onTestFinished,
) {
  const project = await UserProject.shared()
  for (const [name, text] of Object.entries(files)) project.write(name, text)
  // With --json, the cluster stops when its standard input closes.
  const command = project.start(
    `tail -f /dev/null | TMPDIR=$PWD kafkette ${args} --dashboard --json >ready`,
  )
  onEnd(() => command[Symbol.asyncDispose]())
  const { dashboardUrl: url, bootstrapServers } = await eventually(
    () => JSON.parse(project.read('ready')) as { dashboardUrl: string; bootstrapServers: string },
  )
  const control = async (method: string, path: string, body: object = {}) => {
    const response = await fetch(`${url}/control/${path}`, {
      method,
      ...(method !== 'GET' && {
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      }),
    })
    const result: unknown = await response.json()
    expect({ status: response.status, result }).toMatchObject({ status: 200 })
    return result
  }
  const kafka = (clientId: string) => kafkaOf({ bootstrapServers }, { clientId })
  return { url, project, control, kafka }
}

/** Runs one cluster for all tests of a file, and returns a function that gives it to a test. */
export function shareDashboard(flags: string) {
  let dashboard: Awaited<ReturnType<typeof runDashboard>>
  let stop: (() => Promise<void>) | undefined

  beforeAll(async () => {
    dashboard = await runDashboard(`start --port 0 ${flags}`, {}, (end) => (stop = end))
  })
  afterAll(() => stop?.())
  return () => dashboard
}

/** Waits until the dashboard at `url` has sampled and decoded a message. */
export async function waitForFirstMessage(url: string) {
  await expect
    .poll(async () => (await fetch(`${url}/api/message?id=1`)).json())
    .toHaveProperty('detail.decoded')
}
