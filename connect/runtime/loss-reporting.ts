// Kafka's converters and transforms change some data silently. Ours give the same results, so
// that a test predicts production, and each reports the first change of every kind.
import { tolerateLoss, type LossListener } from '../../src/base/data-loss.ts'
import type { AsyncConverter, HeaderConverter, Transform } from '../api/plugin-types.ts'
import type { NamedPlugin } from './task-options.ts'

type Watch = <T>(topic: string, convert: () => T, header?: string) => T

function createWatch(setting: string, className: string, warn: LossListener): Watch {
  const seen = new Set<string>()
  const plugin = `${setting} (${className.slice(className.lastIndexOf('.') + 1)})`
  return (topic, convert, header) =>
    tolerateLoss(convert, (loss) => {
      if (seen.has(loss)) return
      seen.add(loss)
      const part = header === undefined ? 'a record' : `header "${header}"`
      warn(`${plugin} changed ${part} of topic "${topic}": ${loss}`)
    })
}

export function watchConverter(
  setting: string,
  { className, instance }: NamedPlugin<AsyncConverter>,
  warn: LossListener,
): NamedPlugin<AsyncConverter> {
  const watch = createWatch(setting, className, warn)
  return {
    className,
    instance: {
      fromConnectData: (topic, schema, value, hint) =>
        watch(topic, () => instance.fromConnectData(topic, schema, value, hint)),
      toConnectData: (topic, bytes) => watch(topic, () => instance.toConnectData(topic, bytes)),
      sharesNoValue: instance.sharesNoValue,
      close: () => instance.close?.(),
    },
  }
}

export function watchHeaderConverter(
  { className, instance }: NamedPlugin<HeaderConverter>,
  warn: LossListener,
): NamedPlugin<HeaderConverter> {
  const watch = createWatch('header.converter', className, warn)
  return {
    className,
    instance: {
      fromConnectHeader: (topic, key, schema, value, hint) =>
        watch(topic, () => instance.fromConnectHeader(topic, key, schema, value, hint), key),
      toConnectHeader: (topic, key, bytes) =>
        watch(topic, () => instance.toConnectHeader(topic, key, bytes), key),
    },
  }
}

export function watchTransform(
  alias: string,
  { className, instance }: NamedPlugin<Transform>,
  warn: LossListener,
): NamedPlugin<Transform> {
  const watch = createWatch(`transforms.${alias}`, className, warn)
  return {
    className,
    instance: {
      apply: (record, ownsValue) => watch(record.topic, () => instance.apply(record, ownsValue)),
      sharesNoValue: instance.sharesNoValue,
      close: () => instance.close?.(),
    },
  }
}
