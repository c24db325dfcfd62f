import { pushAll } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { RegistryApi } from '../../schemas/link-registries.ts'
import type { LinkContext } from '../link-context.ts'
import { collectProblems } from './problems.ts'
import { readSourceSettings, type SourceAddress } from './source-settings.ts'

interface Registries {
  readonly source: RegistryApi
  readonly target: RegistryApi
}

interface SchemaVersion {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly [field: string]: unknown
}

/** How many subjects are read at once. The source's registry may be far away. */
const CONCURRENCY = 8

/** Opens a link's two registries for the duration of `use`. */
export async function withRegistries<T>(
  context: LinkContext,
  link: SourceAddress,
  use: (registries: Registries) => Promise<T>,
): Promise<T> {
  const { registry: settings } = await readSourceSettings(context, link)
  if (!settings.has('schema.registry.url')) {
    throw new KafkaError(
      'INVALID_CONFIG',
      `to copy schemas, set schema.registry.url in ${link.name}.properties in cluster.link.config.dir`,
    )
  }
  if (context.registries === undefined) {
    throw new KafkaError(
      'INVALID_CONFIG',
      "to copy schemas, set confluent.schema.registry.url to this cluster's registry",
    )
  }
  const source = await context.registries.openSource(settings)
  let target: RegistryApi | undefined
  try {
    target = await context.registries.openTarget()
    return await use({ source, target })
  } finally {
    source.close()
    target?.close()
  }
}

/** Copies schemas with their ids and versions. Soft-deleted versions are included, because old records refer to them. */
export class SchemaSync {
  /** The versions that are known to be the same in both registries, as `VERSION SUBJECT`. */
  readonly #copied = new Set<string>()
  /** The source's versions and compatibility level of each subject when it was last completed. */
  readonly #completed = new Map<string, string>()

  /** Returns the problems. With `isFinal`, all versions are compared again, since either side may have replaced one. */
  async run(registries: Registries, isFinal: boolean, isStopped: () => boolean): Promise<string[]> {
    const { source } = registries
    if (isFinal) this.#copied.clear()
    const subjects = await source.request<string[]>('GET', '/subjects?deleted=true&subjectPrefix=%3A*%3A')
    const versions = new Map<string, number[]>()
    const added: SchemaVersion[] = []
    await forEachConcurrently(subjects, async (subject) => {
      const all = (await find<number[]>(source, `${versionsPath(subject)}?deleted=true`)) ?? []
      versions.set(subject, all)
      for (const version of all.filter((each) => !this.#copied.has(`${each} ${subject}`))) {
        const schema = await source.request<SchemaVersion>('GET', `${versionsPath(subject)}/${version}?deleted=true`)
        added.push({ ...schema, subject })
      }
    })
    const problems: string[] = []
    // A schema's references are older than the schema, so the order of ids copies them first.
    for (const schema of added.sort((one, other) => one.id - other.id)) {
      if (isStopped()) break
      pushAll(
        problems,
        await collectProblems(`version ${schema.version} of subject ${schema.subject}`, () =>
          this.#copy(registries.target, schema),
        ),
      )
    }
    await forEachConcurrently([...versions], async ([subject, all]) => {
      if (isStopped()) return
      pushAll(problems, await collectProblems(`subject ${subject}`, () => this.#complete(registries, subject, all)))
    })
    return problems
  }

  async #copy(
    target: RegistryApi,
    { subject, version, id, schema, schemaType, references, metadata, ruleSet }: SchemaVersion,
  ): Promise<string[]> {
    const own = await find<SchemaVersion>(target, `${versionsPath(subject)}/${version}?deleted=true`)
    if (own !== undefined && own.id !== id) {
      return [
        `version ${version} of subject ${subject} has the id ${id} on the source, and ${own.id} here. Delete it here permanently`,
      ]
    }
    // If only the formatting differs, the import changes nothing. If the id belongs to another schema, it fails.
    if (own?.schema !== schema) {
      this.#completed.delete(subject)
      await target.request('PUT', `${modePath(subject)}?force=true`, { mode: 'IMPORT' })
      try {
        await target.request('POST', versionsPath(subject), {
          version,
          id,
          schema,
          schemaType,
          references,
          metadata,
          ruleSet,
        })
      } finally {
        await target.request('DELETE', modePath(subject))
      }
    }
    this.#copied.add(`${version} ${subject}`)
    return []
  }

  /** Copies a subject's soft deletions and compatibility level, and ends an import that a crash has interrupted. */
  async #complete({ source, target }: Registries, subject: string, all: readonly number[]): Promise<string[]> {
    const configPath = `/config/${encodeURIComponent(subject)}`
    const live = (await find<number[]>(source, versionsPath(subject))) ?? []
    const compatibility = (await find<{ compatibilityLevel?: string }>(source, configPath))?.compatibilityLevel
    const summary = JSON.stringify([all, live, compatibility])
    if (this.#completed.get(subject) === summary) return []
    if ((await find<{ mode: string }>(target, modePath(subject)))?.mode === 'IMPORT')
      await target.request('DELETE', modePath(subject))
    for (const version of (await find<number[]>(target, versionsPath(subject))) ?? []) {
      const isDeleted = !live.includes(version) && this.#copied.has(`${version} ${subject}`)
      if (isDeleted) await target.request('DELETE', `${versionsPath(subject)}/${version}`)
    }
    if (compatibility !== undefined) await target.request('PUT', configPath, { compatibility })
    this.#completed.set(subject, summary)
    return []
  }
}

async function forEachConcurrently<Item>(items: readonly Item[], each: (item: Item) => Promise<void>): Promise<void> {
  for (let start = 0; start < items.length; start += CONCURRENCY)
    await Promise.all(items.slice(start, start + CONCURRENCY).map(each))
}

function versionsPath(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}/versions`
}

function modePath(subject: string): string {
  return `/mode/${encodeURIComponent(subject)}`
}

async function find<T>(registry: RegistryApi, path: string): Promise<T | undefined> {
  try {
    return await registry.request<T>('GET', path)
  } catch (error) {
    if ((error as { readonly status?: number }).status === 404) return undefined
    throw error
  }
}
