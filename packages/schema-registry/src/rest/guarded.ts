import { HttpError } from '@ottla/http-server'
import { HIDDEN_SCHEMA } from '@ottla/serdes/schemas'
import type { Rights } from '../access/access.ts'
import { describeNeeded } from '../access/broker-rights.ts'
import type { Operation } from '../access/users-file.ts'
import { RegistryError } from '../registry/registry-error.ts'
import type { RegistryState } from '../registry/state.ts'
import { contextOf, DEFAULT_CONTEXT, inContext, inContextOf } from '../registry/subject.ts'
import { type Call, isSet, type Route, type Routes } from './call.ts'

/** POST routes that only read. */
const questions = /^POST (\/subjects\/:subject|\/compatibility\/.*|\/)$/

const SHARED_ID_MAX = 2 ** 30

/** Adds authorization checks to routes. A subject that the user may not read appears not to exist. */
export function guarded(routes: Routes): Routes {
  return Object.fromEntries(
    Object.entries(routes).map(([name, route]): [string, Route] => [
      name,
      (call) => {
        check(name, call)
        const hide = (error: unknown) => {
          throw error instanceof RegistryError ? error.forReader((subject) => mayRead(call, subject)) : error
        }
        try {
          const result = route(call)
          return result instanceof Promise ? result.catch(hide) : result
        } catch (error) {
          return hide(error)
        }
      },
    ]),
  )
}

function check(name: string, { params, body, rights }: Call): void {
  // Association routes check permissions themselves, because their subjects are in the request body.
  if (rights === undefined || name.includes(' /associations')) return
  const { subject = '', context } = params
  const isWrite = !name.startsWith('GET ') && !questions.test(name)
  if (/ \/(config|mode)/.test(name)) {
    demand(rights, isWrite ? 'Write' : 'Read', `Config:${subject}`, `the config of ${subject || 'all'}`)
  } else if (name.includes(' /dek-registry/') && params.subject === undefined) {
    const kek = params.name ?? String(body.name ?? '')
    if (isWrite || params.name !== undefined) demand(rights, isWrite ? 'Write' : 'Read', `Kek:${kek}`, `key ${kek}`)
  } else if (isWrite) {
    const resource = context === undefined ? subject : `:${context}:`
    checkMayWrite({ params, body, query: {}, rights }, resource)
  } else if (/\/(subjects|deks)\/:/.test(name) && !rights('Read', `Subject:${subject}`)) {
    // Deserializers fetch references by version number. The response is the same whether or not the subject exists.
    const reason = /^\d+$/.test(params.version ?? '') ? ` ${HIDDEN_SCHEMA}` : ''
    throw new RegistryError('subjectNotFound', `Subject '${subject}' not found.${reason}`)
  }
  checkReferences({ rights }, subject, body.references)
}

/** Checks that the user may read every referenced subject, because a schema can reveal what it references. */
export function checkReferences({ rights }: Pick<Call, 'rights'>, subject: string, references: unknown): void {
  if (rights === undefined || !Array.isArray(references)) return
  for (const reference of references as ({ readonly subject?: unknown } | null)[]) {
    const referred = reference?.subject
    if (typeof referred !== 'string' || rights('Read', `Subject:${inContextOf(referred, subject)}`)) continue
    throw new RegistryError('invalidSchema', `A reference names subject '${referred}', which was not found`)
  }
}

export function mayRead({ rights }: Call, subject: string): boolean {
  return rights === undefined || rights('Read', `Subject:${subject}`)
}

export function checkMayWrite({ rights }: Call, subject: string): void {
  if (rights !== undefined) demand(rights, 'Write', `Subject:${subject}`, `subject ${subject}`)
}

/**
 * New IDs follow the highest one of their context. So only the context's administrator may import one that leaves
 * fewer than half of all IDs to the other users.
 */
export function checkMayImportId({ rights }: Call, state: RegistryState, subject: string, id: unknown): void {
  const context = contextOf(subject)
  if (rights === undefined || typeof id !== 'number' || id <= Math.max(state.lastId(context), SHARED_ID_MAX)) return
  demand(rights, 'Write', `Config:${inContext('', context)}`, `IDs above ${SHARED_ID_MAX}, which all users need`)
}

/** Omits the contexts in which the user may read neither a subject nor the config. */
export function selectVisibleContexts(call: Call, state: RegistryState): readonly string[] {
  const { rights } = call
  if (rights === undefined) return state.contexts()
  const readable = state.subjects({ deleted: true }).filter((subject) => mayRead(call, subject))
  const used = new Set([DEFAULT_CONTEXT, ...readable.map(contextOf)])
  return state.contexts().filter((context) => used.has(context) || rights('Read', `Config:${inContext('', context)}`))
}

/** Omits the names that the user may not read. A cluster link sets `requireAll`, to learn that its copy is incomplete. */
export function selectReadable({ rights, query }: Call, kind: 'Subject' | 'Kek', names: readonly string[]): string[] {
  const readable = names.filter((name) => rights === undefined || rights('Read', `${kind}:${name}`))
  if (readable.length === names.length || !isSet(query, 'requireAll')) return readable
  const needed = `${describeNeeded('Read', `${kind}:*`)} with Kafka logins, or Read on ${kind}:.* in a users file`
  throw new HttpError(403, `This user may not read all of them. It needs ${needed}`)
}

function demand(rights: Rights, operation: Operation, resource: string, what: string): void {
  if (rights(operation, resource)) return
  const needed = `${describeNeeded(operation, resource)} with Kafka logins, or ${operation} on ${resource} in a users file`
  throw new HttpError(403, `This user is not authorized for this operation on ${what}. It needs ${needed}`)
}
