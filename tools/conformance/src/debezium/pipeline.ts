import {
  ConnectError,
  converters,
  findPlugin,
  headerConverters,
  type Plugin,
  predicates,
  type SourceRecord,
  type TransformationPlugin,
  transformations,
} from '@ottla/connect'
import { withPrefix } from '@ottla/connect/formats'
import {
  byLogicalTableRouter,
  cloudEventsConverter,
  extractChangedRecordState,
  extractNewDocumentState,
  extractNewRecordState,
  mongoEventRouter,
  outboxEventRouter,
} from '@ottla/connect-databases'
import type { Scenario, TextRecord } from './records.ts'

/** Returns a function that applies a scenario's transforms and converters, as a worker does. */
export function createPipeline(config: Scenario['config']): (record: SourceRecord) => TextRecord[] {
  const create = <T>(all: Iterable<Plugin<T>>, name: string, prefix: string): T => {
    const plugin = findPlugin(new Map(Array.from(all, (one) => [one.className, one])), name)
    if (plugin === undefined) throw new ConnectError(`the replay does not have ${name}`)
    return plugin.create(withPrefix(config, `${prefix}.`))
  }
  const known: TransformationPlugin[] = [
    ...transformations.values(),
    byLogicalTableRouter,
    extractNewDocumentState,
    mongoEventRouter,
    extractChangedRecordState,
    extractNewRecordState,
    outboxEventRouter,
  ]
  const chain = (config.transforms?.split(/ *, */) ?? []).map((name) => {
    const transform = create(known, config[`transforms.${name}.type`]!, `transforms.${name}`)
    const guard = config[`transforms.${name}.predicate`]
    const predicate = guard && create(predicates.values(), config[`predicates.${guard}.type`]!, `predicates.${guard}`)
    return (record: SourceRecord) => (!predicate || predicate.test(record) ? transform.apply(record) : record)
  })
  const [keys, values] = ['key.converter', 'value.converter'].map((name) =>
    create([...converters.values(), cloudEventsConverter], config[name] ?? 'JsonConverter', name),
  )
  const headers = create(
    headerConverters.values(),
    config['header.converter'] ?? 'SimpleHeaderConverter',
    'header.converter',
  )
  const decode = (bytes: unknown) => (bytes === null ? null : Buffer.from(bytes as Uint8Array).toString())
  return (original) => {
    try {
      const record = chain.reduce<SourceRecord | null>((one, transform) => one && transform(one), original)
      if (record === null) return []
      const { topic } = record
      const written = record.headers.map(({ key, schema, value }) => ({
        key,
        value: headers.fromConnectHeader(topic, key, schema, value) as Uint8Array | null,
      }))
      return [
        {
          topic,
          key: decode(keys!.fromConnectData(topic, record.keySchema, record.key)),
          value: decode(values!.fromConnectData(topic, record.valueSchema, record.value, written)),
          headers: written.map(({ key, value }) => [key, decode(value)]),
        },
      ]
    } catch (error) {
      if (error instanceof ConnectError && config['errors.tolerance'] === 'all') return []
      throw error
    }
  }
}
