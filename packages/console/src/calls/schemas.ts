import { HttpError } from '@ottla/http-server'
import { type RegisteredSchema, RegistryClientError } from '@ottla/serdes'
import { z } from 'zod'
import { type CallContext, call, listing, name, pageOf, pathName, whole } from './call.ts'
import { filterReadable, requireManageable, requireReadable, requireWritable } from './subject-permissions.ts'

export function registryOf({ registry }: CallContext) {
  if (registry === undefined) throw new HttpError(404, 'The console was started without a schema registry')
  return registry
}

const levels = [
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
  'NONE',
] as const

export const schemaReads = {
  /** Returns the compatibility level of the subjects that have none of their own. */
  'default-compatibility': call({}, (context) =>
    registryOf(context).request<{ compatibilityLevel?: string }>('GET', '/config'),
  ),

  subjects: call(listing, async (context, query) => {
    const registry = registryOf(context)
    const all = await registry.request<string[]>('GET', '/subjects')
    const subjects = (await filterReadable(context.client, all)).map((subject) => ({ subject }))
    const page = pageOf(subjects, { ...query, sort: query.sort || 'subject' }, (row) => row.subject)
    const rows = page.rows.map(async ({ subject }) => {
      const path = `/subjects/${encodeURIComponent(subject)}/versions/latest`
      const { id, version, schemaType = 'AVRO' } = await registry.request<RegisteredSchema>('GET', path)
      return { subject, id, version, schemaType }
    })
    return { ...page, rows: await Promise.all(rows) }
  }),

  /** Returns a schema version and the one to compare it with; by default, the latest and its predecessor. */
  subject: call({ name: pathName, version: whole.optional(), against: whole.optional() }, async (context, query) => {
    await requireReadable(context.client, [query.name])
    const ask = <T>(path: string) => registryOf(context).request<T>('GET', path)
    const subject = encodeURIComponent(query.name)
    const versions = await ask<number[]>(`/subjects/${subject}/versions`)
    const version = query.version ?? versions.at(-1)!
    const against = query.against ?? versions[versions.indexOf(version) - 1]
    const schemaAt = async (version: number) => {
      const {
        id,
        schema,
        schemaType = 'AVRO',
        references = [],
      } = await ask<RegisteredSchema>(`/subjects/${subject}/versions/${version}`)
      return { id, version, schema, schemaType, references }
    }
    const [shown, before, { compatibilityLevel }] = await Promise.all([
      schemaAt(version),
      against ? schemaAt(against) : undefined,
      ask<{ compatibilityLevel?: string }>(`/config/${subject}?defaultToGlobal=true`),
    ])
    return { versions, shown, before, compatibilityLevel, ...(await findUses(context, query.name, version)) }
  }),
}

const REFERRERS_MAX = 100

/** Returns the versions that reference a version, and the topics that it or they are named after. */
async function findUses(context: CallContext, subject: string, version: number) {
  const ask = <T>(path: string) => registryOf(context).request<T>('GET', path)
  const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}/referencedby`
  const ids = (await ask<number[]>(path)).slice(-REFERRERS_MAX)
  const found = await Promise.all(
    ids.map((id) => ask<{ subject: string; version: number }[]>(`/schemas/ids/${id}/versions`)),
  )
  const all = found.flat()
  const readable = await filterReadable(context.client, [...new Set(all.map((one) => one.subject))])
  const names = new Set([subject, ...readable].flatMap((one) => /^([\w.-]{1,249})-(?:key|value)$/.exec(one)?.[1] ?? []))
  const described = names.size === 0 ? [] : await context.client.admin.topics.describe([...names])
  return {
    referencedBy: all.filter((one) => readable.includes(one.subject)),
    topics: [...names].filter((_, index) => described[index]!.error === undefined),
  }
}

export const schemaChanges = {
  /** Sets the level of a subject, or the registry's default. A `null` level makes the subject use the default again. */
  'set-compatibility': call(
    { subject: pathName.optional(), level: z.enum(levels).nullable() },
    async (context, { subject, level }) => {
      await requireManageable(context.client, subject)
      const registry = registryOf(context)
      const path = subject === undefined ? '/config' : `/config/${encodeURIComponent(subject)}`
      if (level !== null) return void (await registry.request('PUT', path, { compatibility: level }))
      if (subject === undefined) throw new HttpError(400, 'The default compatibility needs a level')
      await registry.request('DELETE', path).catch((error: unknown) => {
        // The subject already uses the default level.
        if (!(error instanceof RegistryClientError && error.status === 404)) throw error
      })
    },
  ),

  /**
   * Soft-deletes one version, or the whole subject. Schema ids keep working, so existing messages can still be decoded.
   */
  'delete-schema': call(
    { subject: pathName, version: whole.min(1).optional() },
    async (context, { subject, version }) => {
      await requireManageable(context.client, subject)
      const path = `/subjects/${encodeURIComponent(subject)}`
      await registryOf(context).request('DELETE', version === undefined ? path : `${path}/versions/${version}`)
    },
  ),

  'register-schema': call(
    {
      subject: pathName,
      schemaType: z.enum(['AVRO', 'PROTOBUF', 'JSON']),
      schema: z.string().min(1),
      references: z.array(z.object({ name, subject: name, version: whole })).default([]),
    },
    async (context, { subject, ...schema }) => {
      await requireWritable(context.client, subject)
      // The user must also be allowed to read the referenced subjects, because a schema reveals the schemas that it
      // references.
      await requireReadable(
        context.client,
        schema.references.map((reference) => reference.subject),
      )
      const registry = registryOf(context)
      const { id, version } = await registry.register(subject, schema)
      // Older registries return only the id.
      return { id, version: version ?? (await registry.lookUp(subject, schema)).version }
    },
  ),
}
