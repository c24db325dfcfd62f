import type { Client } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import type { RegisteredSchema } from '@ottla/serdes'
import { z } from 'zod'
import { type CallContext, call, listing, name, pageOf, pathName, whole } from './call.ts'
import { clusterRights } from './cluster-rights.ts'

export function registryOf({ registry }: CallContext) {
  if (registry === undefined) throw new HttpError(404, 'The console was started without a schema registry')
  return registry
}

export const schemaReads = {
  subjects: call(listing, async (context, query) => {
    const registry = registryOf(context)
    const subjects = (await registry.request<string[]>('GET', '/subjects')).map((subject) => ({ subject }))
    const page = pageOf(subjects, { ...query, sort: query.sort || 'subject' }, (row) => row.subject)
    const rows = page.rows.map(async ({ subject }) => {
      const path = `/subjects/${encodeURIComponent(subject)}/versions/latest`
      const { id, version, schemaType = 'AVRO' } = await registry.request<RegisteredSchema>('GET', path)
      return { subject, id, version, schemaType }
    })
    return { ...page, rows: await Promise.all(rows) }
  }),

  /** A version, and the one to compare it with: by default the latest, and the one before. */
  subject: call({ name: pathName, version: whole.optional(), against: whole.optional() }, async (context, query) => {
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
    return { versions, shown, before, compatibilityLevel }
  }),
}

/** A registry often has no login, and writes with rights of its own. So the brokers' ACLs decide here too. */
async function requireRightTo(client: Client, subject: string): Promise<void> {
  if ((await clusterRights(client)).includes('alter-configs')) return
  const topic = /^(.+)-(key|value)$/.exec(subject)?.[1]
  const [found] = topic ? await client.admin.topics.describe([topic], { includeAuthorizedOperations: true }) : []
  if (found !== undefined && found.error === undefined && found.authorizedOperations?.includes('write')) return
  throw new HttpError(403, `This needs the right alter-configs on the cluster${topic ? `, or write on ${topic}` : ''}`)
}

export const schemaChanges = {
  'register-schema': call(
    {
      subject: pathName,
      schemaType: z.enum(['AVRO', 'PROTOBUF', 'JSON']),
      schema: z.string().min(1),
      references: z.array(z.object({ name, subject: name, version: whole })).default([]),
    },
    async (context, { subject, ...schema }) => {
      await requireRightTo(context.client, subject)
      const registry = registryOf(context)
      const { id, version } = await registry.register(subject, schema)
      // Older registries answer with the id alone.
      return { id, version: version ?? (await registry.lookUp(subject, schema)).version }
    },
  ),
}
