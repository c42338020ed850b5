import { compileFunction, constants } from 'node:vm'

/**
 * Compiles a service's code. A remaining `import()` goes to Node's loader, where `installSandbox` ends
 * the run. By default it would reject, and the service could catch that error and continue.
 */
export function compile(
  code: string,
  parameters: string[],
  filename?: string,
): (...values: unknown[]) => unknown {
  const importModuleDynamically = constants.USE_MAIN_CONTEXT_DEFAULT_LOADER
  return compileFunction(code, parameters, { filename, importModuleDynamically }) as () => unknown
}
