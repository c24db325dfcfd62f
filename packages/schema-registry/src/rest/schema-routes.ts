import { HIDDEN_SCHEMA, schemaTypes } from '@ottla/serdes/schemas'
import { inFormat } from '../registry/candidate.ts'
import type { SchemaVersion } from '../registry/records.ts'
import { RegistryError } from '../registry/registry-error.ts'
import { deleteContext } from '../registry/schemas.ts'
import { checkContext, contextOf, inContextOf } from '../registry/subject.ts'
import type { SchemaStore } from '../schema-registry.ts'
import { type Call, isSet, page, type Routes } from './call.ts'
import { formatAsRequested, requestedTags } from './format.ts'
import { mayRead, selectVisibleContexts } from './guarded.ts'
import type { Responses } from './responses.ts'

/** The default page size, as in Confluent's registry. */
const SCHEMAS_MAX = 1000

/** A consumer may skip a record with an unknown schema, so it must learn if it only lacks a permission. */
function notFound(id: string, isHidden: boolean): RegistryError {
  return new RegistryError('schemaNotFound', `Schema ${id} not found${isHidden ? `. ${HIDDEN_SCHEMA}` : ''}`)
}

export function schemaRoutes(registry: SchemaStore, answers: Responses): Routes {
  const { state } = registry
  const versionsOf = (call: Call, reportsHidden = false): readonly [SchemaVersion, ...SchemaVersion[]] => {
    const { id = '' } = call.params
    const { subject } = call.query
    const context = contextOf(typeof subject === 'string' ? subject : '')
    const all = /^\d{1,10}$/.test(id) ? state.byId(context, Number(id)) : []
    const [first, ...others] = all.filter((version) => mayRead(call, version.subject))
    if (first === undefined) throw notFound(id, reportsHidden && all.length > 0)
    return [first, ...others]
  }
  // Stored versions of different schema types can share an ID, so prefer the version of the subject in the request.
  const schemaOf = (call: Call) => {
    const versions = versionsOf(call, true)
    return versions.find(({ subject }) => subject === call.query.subject) ?? versions[0]
  }
  const usesOf = (call: Call) => {
    const { subject } = call.query
    return versionsOf(call).filter(
      (one) =>
        (isSet(call.query, 'deleted') || !one.isDeleted) &&
        (subject === undefined || subject === inContextOf('', String(subject)) || one.subject === subject),
    )
  }
  const placesOf = (call: Call) => {
    const { guid = '' } = call.params
    const places = state
      .byGuid(guid)
      .filter(({ context, id }) => state.byId(context, id).some(({ subject }) => mayRead(call, subject)))
    if (places.length === 0) throw notFound(guid, state.byGuid(guid).length > 0)
    return places
  }
  return {
    'GET /': () => ({}),
    'POST /': () => ({}),
    'GET /contexts': (call) => page(call.query, selectVisibleContexts(call, state)),
    'DELETE /contexts/:context': ({ params: { context = '' } }) =>
      registry.change(() => deleteContext(state, checkContext(context))),
    'GET /schemas': (call) => {
      const { query } = call
      const { subjectPrefix = '' } = query
      const prefix = subjectPrefix === ':*:' ? '' : String(subjectPrefix)
      const deleted = isSet(query, 'deleted')
      const found = state.subjects({ deleted }).flatMap((subject) => {
        if (!subject.startsWith(prefix) || !mayRead(call, subject)) return []
        const versions = state.versionsOf(subject).filter(({ isDeleted }) => deleted || !isDeleted)
        return isSet(query, 'latestOnly') ? versions.slice(-1) : versions
      })
      return page(query, found, SCHEMAS_MAX).map((version) => answers.version(version))
    },
    'GET /schemas/types': () => Object.keys(schemaTypes),
    'GET /schemas/ids/:id': (call) => {
      const first = schemaOf(call)
      const isNamed = first.subject === call.query.subject
      return {
        ...answers.schema(formatAsRequested(state, first, call.query)),
        ...requestedTags(state, first, call.query),
        ...(isSet(call.query, 'fetchMaxId') && { maxId: state.lastId(contextOf(first.subject)) }),
        ...(isNamed && { subject: first.subject, version: first.version }),
      }
    },
    'GET /schemas/ids/:id/schema': (call) => inFormat(state, schemaOf(call), call.query.format).schema,
    'GET /schemas/ids/:id/subjects': (call) =>
      page(call.query, [...new Set(usesOf(call).map(({ subject }) => subject))].sort()),
    'GET /schemas/ids/:id/versions': (call) =>
      page(
        call.query,
        usesOf(call).map(({ subject, version }) => ({ subject, version })),
      ),
    'GET /schemas/guids/:guid': (call) => {
      const { context, id } = placesOf(call)[0]!
      const found = state.byId(context, id).find(({ subject }) => mayRead(call, subject))!
      return answers.schema(inFormat(state, found, call.query.format))
    },
    'GET /schemas/guids/:guid/ids': placesOf,
  }
}
