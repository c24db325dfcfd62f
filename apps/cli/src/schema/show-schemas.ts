import { pushAll } from '@ottla/platform'
import type { RegistryClient } from '@ottla/serdes'
import { UsageError } from '../errors/report.ts'
import { type OutputFormat, printData, printRows } from '../output/format.ts'
import { findVersion, parseSubjectVersion, pathOf, type SchemaVersion, typeOf } from './registered-schema.ts'
import { withRegistry } from './registry-access.ts'
import type { RegistryAccess } from './registry-option.ts'
import { readableSchema } from './schema-text.ts'

interface ListOptions extends RegistryAccess {
  readonly prefix?: string
  readonly output: OutputFormat
}

interface GetOptions extends RegistryAccess {
  readonly id?: number
  readonly output: 'schema' | OutputFormat
}

/** The number of concurrent requests: enough to hide the latency of a remote registry without overloading it. */
const REQUESTS_MAX = 16
const columns = ['subject', 'version', 'id', 'schemaType', 'references'] as const

/** Runs `ottla schema list`, which shows the latest version of each subject, or all versions of one. */
export async function listSchemas(subject: string | undefined, options: ListOptions): Promise<void> {
  await withRegistry(options, async (registry) => {
    const { prefix = '', output } = options
    const places =
      subject === undefined
        ? (await registry.request<string[]>('GET', '/subjects'))
            .filter((name) => name.startsWith(prefix))
            .sort()
            .map((name) => [name, 'latest'] as const)
        : (await registry.request<number[]>('GET', `${pathOf(subject)}/versions`)).map((one) => [subject, one] as const)
    const found: SchemaVersion[] = []
    for (let next = 0; next < places.length; next += REQUESTS_MAX) {
      const some = places.slice(next, next + REQUESTS_MAX)
      pushAll(found, await Promise.all(some.map(([name, version]) => findVersion(registry, name, version))))
    }
    printRows(found.map(rowOf), columns, output)
  })
}

function rowOf(found: SchemaVersion) {
  const { subject, version, id, references = [] } = found
  const places = references.map((one) => `${one.subject}:${one.version}`)
  return { subject, version, id, schemaType: typeOf(found), references: places.length === 0 ? null : places }
}

/** Runs `ottla schema get`, which prints one schema. */
export async function getSchema(place: string | undefined, options: GetOptions): Promise<void> {
  const { id, output } = options
  if ((place === undefined) === (id === undefined)) {
    throw new UsageError('schema get takes a subject, such as orders-value, or --id')
  }
  const found = await withRegistry(options, (registry) => {
    if (place === undefined) return findId(registry, id!)
    const { subject, version } = parseSubjectVersion(place)
    return findVersion(registry, subject, version)
  })
  if (output === 'schema') process.stdout.write(readableSchema(found.schema, typeOf(found)))
  else if (output === 'table') printRows([rowOf(found)], columns, output)
  else printData({ ...found, schemaType: typeOf(found) }, output)
}

/** Fetches a schema by the id that prefixes record data, with the first subject and version that use it. */
async function findId(registry: RegistryClient, id: number): Promise<SchemaVersion> {
  const schema = await registry.request<SchemaVersion>('GET', `/schemas/ids/${id}`)
  const [place] = await registry.request<{ subject: string; version: number }[]>('GET', `/schemas/ids/${id}/versions`)
  return { ...schema, ...place, id }
}
