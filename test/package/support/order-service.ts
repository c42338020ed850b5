import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../../tools/build/manifest.ts'
import { UserProject } from './user-project.ts'

/** Runs examples/order-service in a random sequence. `confluent` is the directory of that client. */
export async function runOrderSuite(client: string, confluent?: string): Promise<string> {
  const project = await UserProject.shared()
  project.copy('examples/order-service')

  // The shared installation lacks these two, and must not change.
  const modules = join(project.path, 'src/node_modules')
  mkdirSync(join(modules, '@confluentinc'), { recursive: true })
  symlinkSync(join(ROOT, 'node_modules/avsc'), join(modules, 'avsc'))
  if (confluent) symlinkSync(confluent, join(modules, '@confluentinc/kafka-javascript'))

  return project.run(`KAFKA_CLIENT=${client} npx vitest run --sequence.shuffle`)
}
