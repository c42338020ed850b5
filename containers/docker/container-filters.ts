// The filters of `docker ps` and `docker container prune`.
import { ConfigError } from '../../src/base/errors.ts'
import type { Container } from '../engine/container.ts'
import type { Engine } from '../engine/engine.ts'
import { exposedPorts, idOfName } from './container-json.ts'
import { isImage, labelFilters, nameFilter, untilFilter, type Filters } from './filters.ts'
import { isTrue } from './requests.ts'

export function containerFilters(engine: Engine): Filters<Container> {
  const indexOf = (container: Container): number => engine.containers.indexOf(container)

  return {
    ...labelFilters((container) => container.options.labels),
    id: (value) => (container) => container.id.startsWith(value),
    name: nameFilter(({ spec }) => [spec.name, `/${spec.name}`]),
    status: (value) => (container) => container.status === value,
    exited: (value) => (each) => each.status === 'exited' && String(each.exitCode) === value,
    health: (value) => (container) => (container.health ?? 'none') === value,
    ancestor: (value) => (container) => {
      const image = container.spec.image ?? ''
      return isImage(image, value) || hasId(image, value.replace(/^sha256:/, ''))
    },
    network: (value) => (container) =>
      [...container.networks].some((name) => name === value || hasId(name, value)),
    volume: (value) => (container) =>
      [...container.spec.files.mounts].some(([target, { path, volume }]) =>
        [target, volume ?? path].includes(value),
      ),
    expose: portFilter(exposedPorts),
    publish: portFilter(({ spec }) => spec.ports.map(({ published }) => `${published}/tcp`)),
    before: (value) => (container) => indexOf(container) < indexOf(engine.find(value)),
    since: (value) => (container) => indexOf(container) > indexOf(engine.find(value)),
    until: untilFilter,
    'is-task': (value) => () => !isTrue(value),
  }
}

function hasId(name: string, start: string): boolean {
  return start.length >= 12 && idOfName(name).startsWith(start)
}

function portFilter(portsOf: (container: Container) => string[]): Filters<Container>[string] {
  return (value) => {
    const [, first, last = first, protocol = 'tcp'] =
      /^(\d+)(?:-(\d+))?(?:\/(\w+))?$/.exec(value) ?? []
    if (first === undefined)
      throw new ConfigError(`Expected a port or a range of ports, found "${value}"`)

    return (container) =>
      portsOf(container).some((port) => {
        const number = Number.parseInt(port)
        return number >= Number(first) && number <= Number(last) && port.endsWith(`/${protocol}`)
      })
  }
}
