import { compileKafkajs } from '#kafkajs-platform'
import type { KafkajsProgramPlan } from '../../simulator/plan/workload-plan.ts'
import type { Actor } from '../../simulator/run/backend.ts'
import { WorkloadActor, type WorkloadContext } from '../../simulator/workload/workload-actor.ts'
import { instantiate, type CompiledModule } from '../../sandbox/commonjs-package.ts'
import { addCodecs } from './kafkajs-codecs.ts'
import { KafkajsCopier } from './kafkajs-copier.ts'
import { KafkajsIncarnation, type KafkajsExports } from './kafkajs-incarnation.ts'
import { sandboxNames } from './sandbox-globals.ts'
import { SandboxProcess } from '../../sandbox/sandbox-process.ts'

/** It is stateless, so all runs in a process share it. */
let library: CompiledModule | undefined

/** kafkajs is compiled when the first actor starts. */
export function createKafkajs(plan: KafkajsProgramPlan, context: WorkloadContext): Actor {
  return new WorkloadActor(plan.name, context, (incarnation) => {
    library ??= compileKafkajs()
    const program = new SandboxProcess(incarnation.ports)
    const kafkajs = instantiate(library, sandboxNames(program.ports)) as KafkajsExports
    addCodecs(kafkajs)
    const sandbox = { kafkajs, exit: () => program.exit() }
    return plan.kind === 'copier'
      ? new KafkajsCopier(plan, incarnation, sandbox)
      : new KafkajsIncarnation(plan, incarnation, sandbox)
  })
}
