// The proxy has its own process, so that neither the generator nor the benchmark delays it.
import { serveCalls } from '../load/child-program.ts'
import { ShapingProxy, type NetworkLimits } from './shaping-proxy.ts'

export type ProxyRequest = { readonly port: number } | { readonly limits: NetworkLimits }

const proxy = new ShapingProxy()

serveCalls((request: ProxyRequest) =>
  'port' in request ? proxy.listen(request.port) : Promise.resolve(proxy.setLimits(request.limits)),
)
