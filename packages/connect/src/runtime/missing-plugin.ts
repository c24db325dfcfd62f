import { measureEditDistance } from '@ottla/platform'

/** Java classes that a built-in plug-in can replace after a change of settings, with what to use. */
const EQUIVALENTS: readonly (readonly [RegExp, string])[] = [
  [/jdbc.*source/i, 'io.confluent.connect.jdbc.JdbcSourceConnector'],
  [/jdbc.*sink/i, 'io.confluent.connect.jdbc.JdbcSinkConnector'],
  [/s3.*sink/i, 'io.confluent.connect.s3.S3SinkConnector'],
  [/(elastic|opensearch).*sink/i, 'ElasticsearchSinkConnector'],
  [/mongo.*sink/i, 'com.mongodb.kafka.connect.MongoSinkConnector'],
  [/mongo.*source/i, 'com.mongodb.kafka.connect.MongoSourceConnector'],
  [/redis.*sink/i, 'RedisSinkConnector'],
  [/(http|\brest).*sink/i, 'HttpSinkConnector'],
  [/(http|\brest).*source/i, 'HttpSourceConnector'],
  [/iceberg.*sink/i, 'IcebergSinkConnector'],
  [/filepulse|csv.*source/i, 'SpoolDirCsvSourceConnector'],
  [/mqtt.*source/i, 'the MQTT source of docs/connect/write-a-connector.md'],
  [/\.TombstoneHandler$/, 'Filter with the predicate RecordIsTombstone'],
  [/\.ContentBasedRouter$/, 'route.by.field of ExtractNewRecordState'],
  [/\.ToLogicalTopicRouter$/, 'io.debezium.transforms.ByLogicalTableRouter'],
]

const FAILED_SHOWN = 3

/** The files and packages of `plugin.path` that did not load. */
export interface LoadFailures {
  readonly failed: readonly { readonly path: string }[]
}

/** A worker's plug-ins of one kind. */
export type KnownPlugins<P> = ReadonlyMap<string, P> & { readonly files?: LoadFailures | undefined }

/** Says what to do about a class that the worker does not have. */
export function adviseOnMissing(name: string, known: KnownPlugins<unknown>): string {
  const meant = findMisspelt(name, [...known.keys()])
  const equivalent = EQUIVALENTS.find(([pattern]) => pattern.test(name.slice(0, 200)))?.[1]
  const first = equivalent ? `The nearest equivalent is ${equivalent}. ` : meant ? `Did you mean ${meant}? ` : ''
  // The error stays in the log, because it can quote the operator's code.
  const paths = (known.files?.failed ?? []).map(({ path }) => path).filter((path) => !path.endsWith('.jar'))
  const more = paths.length > FAILED_SHOWN ? ` and ${paths.length - FAILED_SHOWN} more` : ''
  const failed =
    paths.length > 0
      ? `The worker could not load ${paths.slice(0, FAILED_SHOWN).join(', ')}${more}, and its log says why. `
      : ''
  if (failed && !name.includes('.')) return `${first}${failed.trimEnd()}`
  return `${first}${failed}Ottla cannot load Java classes, but a Java worker can run them on the same brokers: docs/connect/java.md`
}

/** A class with a merely similar name does another job, so this allows only a slip in the name or a wrong package. */
function findMisspelt(name: string, classes: readonly string[]): string | undefined {
  const shortOf = (className: string) => className.slice(className.lastIndexOf('.') + 1).toLowerCase()
  const short = shortOf(name)
  const vendor = name.split('.').slice(0, -1).slice(0, 2).join('.')
  return (
    // Kafka's transforms are often given without their $Key or $Value.
    classes.find((one) => shortOf(one) === `${short}$value`) ??
    classes.find((one) => measureEditDistance(name, one, 3) < 3) ??
    classes.find((one) => one.startsWith(vendor) && measureEditDistance(short, shortOf(one), 2) < 2)
  )
}
