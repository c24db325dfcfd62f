import { isTransientFailure } from '@ottla/platform'
import type { GivenSchema } from './format.ts'
import type { RegisteredSchema, SchemaText } from './registry-client.ts'
import type { SerdeOptions } from './schema-options.ts'

/** Returns whether values are written with the application's schema, rather than one selected from the registry. */
export function writesGiven({ autoRegister, useLatest, latestWith, schemaId, schemaGuid }: SerdeOptions): boolean {
  return autoRegister === true || !(useLatest || latestWith !== undefined || (schemaId ?? schemaGuid) !== undefined)
}

/** Like `schemaToWrite`. If the subject rejects the application's schema but has its former form, returns that one. */
export async function chooseSchema(
  subject: string,
  given: GivenSchema | undefined,
  options: SerdeOptions,
): Promise<RegisteredSchema> {
  try {
    return await schemaToWrite(subject, given && (() => given.text()), options)
  } catch (error) {
    if (given?.formerText === undefined || isTransientFailure(error)) throw error
    return schemaToWrite(subject, given.formerText, options).catch((other: unknown) => {
      throw isTransientFailure(other) ? other : error
    })
  }
}

/**
 * Determines the schema for writing to a subject, and registers it if needed. `given` supplies the application's
 * schema.
 */
async function schemaToWrite(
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
    // Older registries respond with only the id, so the schema is fetched in case it has rules.
    if (registered.guid !== undefined) return registered
    return { ...(await registry.schemaOf(registered.id, subject)), id: registered.id }
  }
  let schema: RegisteredSchema
  if (schemaId !== undefined) schema = { ...(await registry.schemaOf(schemaId, subject)), id: schemaId }
  else if (schemaGuid !== undefined) schema = await registry.lookUp(subject, await registry.schemaOfGuid(schemaGuid))
  else if (latestWith !== undefined) schema = await registry.latestWith(subject, latestWith)
  else schema = await registry.latest(subject)
  // The schema parsers are imported only when this check needs them.
  if (given !== undefined && isChecked)
    await (await import('./schema-fit.ts')).checkFit(await given(), schema, registry)
  return schema
}
