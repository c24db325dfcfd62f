import type { ReferencedSchema } from '../schema.ts'
import type { RegistryClient, SchemaText } from './registry-client.ts'

/** Fetches all transitive references of a schema, dependencies first. */
export async function referencesOf(schema: SchemaText, registry: RegistryClient): Promise<readonly ReferencedSchema[]> {
  const found = new Map<string, ReferencedSchema>()
  const seen = new Set<string>()
  const add = async ({ references = [] }: SchemaText): Promise<void> => {
    for (const reference of references) {
      if (seen.has(reference.name)) continue
      seen.add(reference.name)
      const referenced = await registry.referenced(reference)
      await add(referenced)
      found.set(reference.name, { ...reference, text: referenced.schema })
    }
  }
  await add(schema)
  return [...found.values()]
}
