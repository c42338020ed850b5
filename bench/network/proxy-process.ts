// The proxy has its own process, so that neither the generator nor the benchmark delays it.
import { serveCalls } from '../../src/real/child-calls.ts'
import { ShapingProxy } from './shaping-proxy.ts'

export type ProxyCalls = Pick<ShapingProxy, 'listen' | 'setLimits'>

const proxy = new ShapingProxy()
serveCalls({ listen: proxy.listen.bind(proxy), setLimits: proxy.setLimits.bind(proxy) })
