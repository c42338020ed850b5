// `npm run sim`. It runs the sources, which mutants patch, but a replay needs the built dashboard.
import { ensureDashboard } from './build/on-demand.ts'

if (process.argv.some((word) => word.startsWith('--html'))) ensureDashboard()

await import('../scenarios/campaigns/cli/main.ts')
