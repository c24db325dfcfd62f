import { planLastSchemaIds } from '@ottla/client/service-topics'
import type { RegistryApi } from '../../schemas/link-registries.ts'
import { collectProblems } from './problems.ts'
import { find, modePath, type Registries, versionsPath } from './registries.ts'

/** The subject that briefly holds a schema with the last reserved id. */
const PLACEHOLDER = '__ottla_reserved_ids'

interface SchemaId {
  readonly subject: string
  readonly id: number
}

/**
 * Keeps this cluster's registry from assigning the source's next ids, because records arrive before their schemas. It
 * does so ahead of time, since a failover cannot wait for a registry.
 */
export class ReservedIds {
  /** The source's schema with the highest id, by the prefix of its context. */
  readonly #newest = new Map<string, SchemaId>()
  /** The ids that the source has itself skipped or deleted. They are read once, or two opposite links would outbid each other. */
  readonly #skipped = new Map<string, SchemaId>()
  readonly #lastIds = new Map<string, number>()

  /** Returns a note if it fails. */
  update({ source, target }: Registries, added: readonly SchemaId[]): Promise<string[]> {
    for (const { subject, id } of added) {
      const prefix = /^:\.[^:]+:/.exec(subject)?.[0] ?? ''
      if (id > (this.#newest.get(prefix)?.id ?? 0)) this.#newest.set(prefix, { subject, id })
    }
    return collectProblems("after a failover, the registry may reuse the source's newest ids", async () => {
      for (const [prefix, { subject, id }] of this.#newest) {
        if (this.#skipped.has(prefix)) continue
        const path = `/schemas/ids/${id}?fetchMaxId=true&subject=${encodeURIComponent(subject)}`
        this.#skipped.set(prefix, { subject, id: (await find<{ maxId?: number }>(source, path))?.maxId ?? id })
      }
      for (const [context, lastId] of planLastSchemaIds([...this.#newest.values(), ...this.#skipped.values()])) {
        if (this.#lastIds.get(context) !== lastId) await skipIds(target, context, lastId)
        this.#lastIds.set(context, lastId)
      }
      return []
    })
  }
}

/** A registry continues after its highest id, even if that schema is deleted. A repeat completes an interrupted call. */
async function skipIds(target: RegistryApi, context: string, id: number): Promise<void> {
  const subject = context === '.' ? PLACEHOLDER : `:${context}:${PLACEHOLDER}`
  await target.request('PUT', `${modePath(subject)}?force=true`, { mode: 'IMPORT' })
  try {
    await target.request('POST', versionsPath(subject), {
      id,
      schema: '{"type":"fixed","name":"ReservedIds","size":1}',
    })
    // Deleting the whole subject would also delete its mode, and the registry may be read-only.
    for (const version of await target.request<number[]>('GET', versionsPath(subject)))
      await target.request('DELETE', `${versionsPath(subject)}/${version}`)
    await target.request('DELETE', `/subjects/${encodeURIComponent(subject)}?permanent=true`)
  } finally {
    if (await find(target, modePath(subject))) await target.request('DELETE', modePath(subject))
  }
}

/** The source can be the target of another link. */
export function isOrdinary(subject: string): boolean {
  return !subject.endsWith(PLACEHOLDER)
}
