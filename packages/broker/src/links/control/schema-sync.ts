import { findStateNamed } from '@ottla/client/service-topics'
import type { LinkImage } from '@ottla/metadata'
import { pushAll } from '@ottla/platform'
import type { RegistryApi } from '../../schemas/link-registries.ts'
import type { LinkContext } from '../link-context.ts'
import { syncKeys } from './key-sync.ts'
import { collectProblems } from './problems.ts'
import {
  type Fields,
  ForbiddenOnSource,
  find,
  forEachConcurrently,
  GLOBAL,
  markForbidden,
  modePath,
  REQUIRE_ALL,
  type Registries,
  versionsPath,
} from './registries.ts'
import { isOrdinary, ReservedIds } from './reserved-ids.ts'
import { listTopics } from './stored-links.ts'

interface SchemaVersion {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly [field: string]: unknown
}

const ALL_SUBJECTS = '/subjects?deleted=true&subjectPrefix=%3A*%3A'
/** A source with these global settings does not replace the ones that the operator has chosen here. */
const GLOBAL_DEFAULTS = JSON.stringify([{ compatibilityLevel: 'BACKWARD' }, 'READWRITE'])

/**
 * Copies a registry: schemas with their ids and versions, settings, associations and keys. Soft-deleted versions are
 * included, because old records refer to them.
 */
export class SchemaSync {
  /** Describes the parts that the link's user may not read, and the ids that are not reserved. */
  notes: readonly string[] = []
  readonly #context: LinkContext
  /** The versions that are known to be the same in both registries, as `VERSION SUBJECT`. */
  readonly #copied = new Set<string>()
  /** The source's versions, settings and associations of each subject when it was last completed. */
  readonly #completed = new Map([[GLOBAL, GLOBAL_DEFAULTS]])
  readonly #reservedIds = new ReservedIds()
  /** The aliases and contexts of the last run. */
  #owners: readonly string[] = []

  constructor(context: LinkContext) {
    this.#context = context
  }

  /** Returns the problems. With `isFinal`, all versions are compared again, since either side may have replaced one. */
  async run(registries: Registries, link: LinkImage, isFinal: boolean, isStopped: () => boolean): Promise<string[]> {
    const { source } = registries
    if (isFinal) this.#copied.clear()
    const subjects = (await source.request<string[]>('GET', ALL_SUBJECTS)).filter(isOrdinary)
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
    const notes = isStopped() ? [] : await this.#reservedIds.update(registries, added)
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
    const attempt = async (part: string, copy: () => Promise<unknown>) => {
      if (isStopped()) return
      const step = () =>
        copy().then(
          () => [],
          (error: unknown) => {
            if (!(error instanceof ForbiddenOnSource)) throw error
            notes.push(`${part} stay behind: ${error.message}`)
            return []
          },
        )
      pushAll(problems, await collectProblems(part, step))
    }
    const both = { ...registries, source: markForbidden(source) }
    await attempt('some subjects', () => find(both.source, `${ALL_SUBJECTS}&${REQUIRE_ALL}`))
    await forEachConcurrently([...versions], ([subject, all]) =>
      attempt(`the settings of subject ${subject}`, () => this.#complete(both, link, subject, all)),
    )
    // A source that has come back empty must not erase settings.
    if (subjects.length > 0) {
      const owners = (await listOwners(source)).filter((name) => !versions.has(name))
      for (const owner of new Set([GLOBAL, ...owners, ...this.#owners.filter((name) => !versions.has(name))]))
        await attempt(`the settings of ${owner || 'the registry'}`, () => this.#copySettings(both, owner))
      this.#owners = owners
    }
    if (!listTopics(this.#context, link.name).some(({ name }) => findStateNamed(name)?.part === 'keys'))
      await attempt("the registry's encryption keys", () => syncKeys(both))
    this.notes = notes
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

  /** Copies everything about a subject but its schemas, and ends an import that a crash has interrupted. */
  async #complete(registries: Registries, link: LinkImage, subject: string, all: readonly number[]): Promise<void> {
    const { source, target } = registries
    const live = (await find<number[]>(source, versionsPath(subject))) ?? []
    const associationsPath = `/associations/subjects/${encodeURIComponent(subject)}`
    // Clients look an association up by the id of their cluster.
    const associations = ((await find<Fields[]>(source, associationsPath)) ?? []).map(
      (each): Fields =>
        each.resourceNamespace === link.sourceClusterId
          ? { ...each, resourceNamespace: this.#context.clusterId }
          : each,
    )
    await this.#copySettings(registries, subject, [all, live, associations], async () => {
      const wanted = new Set(associations.map(identifyAssociation))
      for (const own of (await find<Fields[]>(target, associationsPath)) ?? []) {
        if (wanted.has(identifyAssociation(own))) continue
        if (own.frozen)
          await target.request('PUT', '/associations', { ...own, associations: [{ ...own, frozen: false }] })
        await target.request(
          'DELETE',
          `/associations/resources/${encodeURIComponent(String(own.resourceId))}?associationType=${own.associationType}`,
        )
      }
      for (const version of (await find<number[]>(target, versionsPath(subject))) ?? []) {
        const isDeleted = !live.includes(version) && this.#copied.has(`${version} ${subject}`)
        if (isDeleted) await target.request('DELETE', `${versionsPath(subject)}/${version}`)
      }
      for (const each of associations) await target.request('PUT', '/associations', { ...each, associations: [each] })
    })
  }

  /** Copies a config and mode if they or `more` have changed. `copyMore` runs while the owner is writable. */
  async #copySettings(
    { source, target }: Registries,
    owner: string,
    more: readonly unknown[] = [],
    copyMore?: () => Promise<void>,
  ): Promise<void> {
    const configPath = owner === GLOBAL ? '/config' : `/config/${encodeURIComponent(owner)}`
    const config = await find<Fields>(source, configPath)
    const mode = (await find<Fields>(source, modePath(owner)))?.mode
    const summary = JSON.stringify([config, mode, ...more])
    if (this.#completed.get(owner) === summary) return
    this.#completed.delete(owner)
    const setMode = (next: unknown) => target.request('PUT', `${modePath(owner)}?force=true`, { mode: next })
    await setMode('READWRITE')
    try {
      await copyMore?.()
      const own = await find<Fields>(target, configPath)
      // A request keeps the fields that it does not name.
      if (own !== undefined) await target.request('DELETE', configPath)
      const { compatibilityLevel: compatibility, ...others } = config ?? {}
      if (Object.keys(config ?? {}).length > 0) await target.request('PUT', configPath, { compatibility, ...others })
    } finally {
      await (mode === undefined ? target.request('DELETE', modePath(owner)) : setMode(mode))
    }
    this.#completed.set(owner, summary)
  }
}

/** Lists the subjects and contexts that may have settings. Only Ottla's registry lists aliases, which have no schemas. */
async function listOwners(source: RegistryApi): Promise<string[]> {
  const names = (await source.request<string[]>('GET', `${ALL_SUBJECTS}&withSettings=true`)).filter(isOrdinary)
  return [...new Set([...names, ...names.flatMap((name) => /^:\.[^:]+:/.exec(name) ?? [])])]
}

function identifyAssociation({ resourceNamespace, resourceName, associationType }: Fields): string {
  return JSON.stringify([resourceNamespace, resourceName, associationType])
}
