import { clusterTest } from 'kafkette/vitest'

export const test = clusterTest({ topics: { orders: {} } })
