import {
  planProject,
  type ProjectPlan,
  type PlanOptions,
} from '../../../containers/servers/plan.ts'
import { projectFolder, type ProjectFiles } from './project-folder.ts'

/** Plans a project without opening a socket. Its folder is the plan's `scratch`. */
export function plan(
  services: object,
  files: ProjectFiles = {},
  options: Partial<PlanOptions> = {},
): Promise<ProjectPlan> {
  const cwd = projectFolder({ 'compose.yaml': { services }, ...files })
  let port = 20_000
  const findPort = async () => (port += 1)

  return planProject({ cwd, env: {}, scratch: cwd, warn: () => undefined, findPort, ...options })
}
