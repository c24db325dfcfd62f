import type { RegisteredSchema, SchemaText } from './registry-client.ts'
import type { SerdeOptions } from './schema-options.ts'

/** Whether values are written with the schema that the program gave, and not with one that the subject has already. */
export function writesGiven({ autoRegister, useLatest, latestWith, schemaId, schemaGuid }: SerdeOptions): boolean {
  return autoRegister === true || !(useLatest || latestWith !== undefined || (schemaId ?? schemaGuid) !== undefined)
}

/** What values of a subject are written with, registered if need be. `given` is what the program gave. */
export async function schemaToWrite(
  subject: string,
  given: (() => Promise<SchemaText>) | undefined,
  options: SerdeOptions,
): Promise<RegisteredSchema> {
  const {
    registry,
    autoRegister = true,
    normalize = false,
    latestWith,
    schemaId,
    schemaGuid,
    isChecked = true,
  } = options
  if (given !== undefined && writesGiven(options)) {
    const text = await given()
    if (!autoRegister) return registry.lookUp(subject, text, { normalize })
    const registered = await registry.register(subject, text, { normalize })
    // Older registries answer with the id alone, and the schema may have rules.
    if (registered.guid !== undefined) return registered
    return { ...(await registry.schemaOf(registered.id, subject)), id: registered.id }
  }
  let schema: RegisteredSchema
  if (schemaId !== undefined) schema = { ...(await registry.schemaOf(schemaId, subject)), id: schemaId }
  else if (schemaGuid !== undefined) schema = await registry.lookUp(subject, await registry.schemaOfGuid(schemaGuid))
  else if (latestWith !== undefined) schema = await registry.latestWith(subject, latestWith)
  else schema = await registry.latest(subject)
  // The parsers are loaded by those alone who need them.
  if (given !== undefined && isChecked)
    await (await import('./schema-fit.ts')).checkFit(await given(), schema, registry)
  return schema
}
