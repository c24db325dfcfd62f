import { type OutputFormat, printData } from '../output/format.ts'
import { parseSubjectVersion, pathOf } from './registered-schema.ts'
import { isRegistryError, withRegistry } from './registry-access.ts'
import type { RegistryAccess } from './registry-option.ts'

interface DeleteOptions extends RegistryAccess {
  readonly permanent?: boolean
  readonly ifExists?: boolean
  readonly output: OutputFormat
}

/** Runs `ottla schema delete` for subjects or versions. Schema ids keep working unless the deletion is permanent. */
export async function deleteSchemas(places: readonly string[], options: DeleteOptions): Promise<void> {
  const { permanent = false, ifExists = false } = options
  const rows: { schema: string; deleted: boolean }[] = []
  await withRegistry(options, async (registry) => {
    for (const place of places) {
      const { subject, version } = parseSubjectVersion(place)
      const isWhole = subject === place
      const path = isWhole ? pathOf(subject) : `${pathOf(subject)}/versions/${version}`
      const what = isWhole ? subject : `version ${version} of ${subject}`
      const remove = (query = '') => registry.request<number | number[]>('DELETE', `${path}${query}`)
      try {
        const deleted = await remove().catch((error: unknown) => {
          // A schema that is deleted permanently may already be soft-deleted.
          if (permanent && isRegistryError(error, 40404, 40406)) return []
          throw error
        })
        if (permanent) await remove('?permanent=true')
        const count = Array.isArray(deleted) && deleted.length > 1 ? ` with its ${deleted.length} versions` : ''
        process.stderr.write(`deleted ${what}${count}${permanent ? ' permanently' : ''}\n`)
        rows.push({ schema: place, deleted: true })
      } catch (error) {
        if (!ifExists || !isRegistryError(error, 404, 40401, 40402, 40404, 40406)) throw error
        process.stderr.write(`${what} does not exist\n`)
        rows.push({ schema: place, deleted: false })
      }
    }
  })
  printData(rows, options.output)
}
