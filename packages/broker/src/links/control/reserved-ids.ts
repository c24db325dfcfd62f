import { planLastSchemaIds, RESERVED_IDS, SCHEMA_ID_MARGIN } from '@ottla/client/service-topics'
import type { RegistryApi } from '../../schemas/link-registries.ts'
import { collectProblems } from './problems.ts'
import { find, modePath, type Registries, versionsPath } from './registries.ts'

interface SchemaId {
  readonly subject: string
  readonly id: number
}

/**
 * Keeps this cluster's registry from assigning the source's next ids, because records arrive before their schemas. It
 * does so ahead of time, since a failover cannot wait for a registry.
 */
export class ReservedIds {
  /** The source's schema with the highest id, by context. */
  readonly #newest = new Map<string, SchemaId>()
  readonly #lastIds = new Map<string, number>()

  /** Returns a note if it fails. */
  update({ source, target }: Registries, added: readonly SchemaId[]): Promise<string[]> {
    for (const { subject, id } of added) {
      const context = /^:(\.[^:]+):/.exec(subject)?.[1] ?? '.'
      if (id > (this.#newest.get(context)?.id ?? 0)) this.#newest.set(context, { subject, id })
    }
    return collectProblems("after a failover, the registry may reuse the source's newest ids", async () => {
      for (const context of new Set(['.', ...this.#newest.keys()])) {
        const { subject, id } = this.#newest.get(context) ?? { subject: '', id: 0 }
        // The source may have skipped ids itself, as the target of another link.
        const path = `/schemas/ids/${id}?fetchMaxId=true&subject=${encodeURIComponent(subject)}`
        const sourceId = id === 0 ? 0 : ((await find<{ maxId?: number }>(source, path))?.maxId ?? id)
        const reserved = this.#lastIds.get(context)
        // Far below the source is as safe as far above it. Otherwise two opposite links would outbid each other.
        if (reserved !== undefined && Math.abs(Math.max(reserved, id) - sourceId) >= SCHEMA_ID_MARGIN) continue
        const lastId = planLastSchemaIds([{ subject, id: sourceId }]).get(context)!
        if (lastId !== reserved) await skipIds(target, context, lastId)
        this.#lastIds.set(context, lastId)
      }
      return []
    })
  }
}

/** A registry continues after its highest id, even if that schema is deleted. A repeat completes an interrupted call. */
async function skipIds(target: RegistryApi, context: string, id: number): Promise<void> {
  const subject = context === '.' ? RESERVED_IDS : `:${context}:${RESERVED_IDS}`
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
  return !subject.endsWith(RESERVED_IDS)
}
