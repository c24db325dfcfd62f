import { inFormat, parseCandidate, type SchemaRequest } from '../registry/candidate.ts'
import {
  checkCompatibility,
  deleteSubject,
  deleteVersion,
  existingVersions,
  findByMetadata,
  findVersion,
  lookUp,
  register,
} from '../registry/schemas.ts'
import { tagVersion } from '../registry/tag-version.ts'
import type { SchemaStore } from '../schema-registry.ts'
import { type Call, isSet, listOf, page, type Routes } from './call.ts'
import { formatAsRequested, requestedTags } from './format.ts'
import { checkMayImportId, selectReadable } from './guarded.ts'
import type { Responses } from './responses.ts'

export function subjectRoutes(registry: SchemaStore, answers: Responses): Routes {
  const { state } = registry
  const versionOf = ({ params: { subject = '', version = '' }, query }: Call) =>
    findVersion(state, subject, { version, deleted: isSet(query, 'deleted') })
  const compatibility = async ({ params: { subject = '', version }, query, body }: Call) => {
    const request = requestOf(query, body)
    await registry.remoteSchemas.prepare(() => parseCandidate(state, subject, request))
    const isVerbose = isSet(query, 'verbose')
    const messages = checkCompatibility(state, subject, {
      request,
      isVerbose,
      ...(version !== undefined && { version }),
    })
    return { is_compatible: messages.length === 0, ...(isVerbose && messages.length > 0 && { messages }) }
  }
  return {
    'GET /subjects': (call) => {
      const { query } = call
      const { subjectPrefix = '' } = query
      const prefix = subjectPrefix === ':*:' ? '' : String(subjectPrefix)
      const subjects = state.subjects({ deleted: isSet(query, 'deleted') || isSet(query, 'deletedOnly') })
      // A cluster link has no other way to find an alias, or a subject that has only settings.
      const names = isSet(query, 'withSettings')
        ? [...new Set([...subjects, ...state.settingsOwners('CONFIG'), ...state.settingsOwners('MODE')])].filter(
            (name) => name !== null,
          )
        : subjects
      const live = new Set(isSet(query, 'deletedOnly') ? state.subjects({ deleted: false }) : [])
      const wanted = names.filter((name) => name.startsWith(prefix) && !live.has(name))
      return page(query, selectReadable(call, 'Subject', wanted))
    },
    'POST /subjects/:subject': ({ params: { subject = '' }, query, body }) => {
      const request = { ...requestOf(query, body), deleted: isSet(query, 'deleted') }
      return answers.version(inFormat(state, lookUp(state, subject, request), query.format))
    },
    'DELETE /subjects/:subject': ({ params: { subject = '' }, query }) => {
      const permanent = isSet(query, 'permanent')
      return registry.change(() => deleteSubject(state, subject, { permanent }))
    },
    'GET /subjects/:subject/metadata': ({ params: { subject = '' }, query }) => {
      const [keys, values] = [listOf(query.key), listOf(query.value)]
      const properties = keys.map((key, index) => [key, values[index] ?? ''] as const)
      const found = findByMetadata(state, subject, { properties, deleted: isSet(query, 'deleted') })
      return answers.version(inFormat(state, found, query.format))
    },
    'GET /subjects/:subject/versions': ({ params: { subject = '' }, query }) => {
      const deletedOnly = isSet(query, 'deletedOnly')
      const isSigned = isSet(query, 'deletedAsNegative')
      const deleted = deletedOnly || isSigned || isSet(query, 'deleted')
      const versions = existingVersions(state, subject, { deleted })
      const wanted = versions.filter(({ isDeleted }) => isDeleted || !deletedOnly)
      return page(
        query,
        wanted.map(({ version, isDeleted }) => (isSigned && isDeleted ? -version : version)),
      )
    },
    'POST /subjects/:subject/versions': async (call) => {
      const { params, query, body } = call
      const { subject = '' } = params
      checkMayImportId(call, state, subject, body.id)
      const request = requestOf(query, body)
      const registered = await registry.change(() => register(state, subject, request))
      // Use the stored version, because only a record read back from the topic has a timestamp.
      const stored = state.version(subject, registered.version) ?? registered
      return answers.registration(inFormat(state, stored, query.format))
    },
    'POST /subjects/:subject/versions/:version/tags': async ({ params: { subject = '', version = '' }, body }) => {
      const tagged = await registry.change(() => tagVersion(state, subject, { version, body }))
      return answers.registration(state.version(subject, tagged.version) ?? tagged)
    },
    'GET /subjects/:subject/versions/:version': (call) => {
      const found = versionOf(call)
      return {
        ...answers.version(formatAsRequested(state, found, call.query)),
        ...requestedTags(state, found, call.query),
      }
    },
    'GET /subjects/:subject/versions/:version/schema': (call) =>
      inFormat(state, versionOf(call), call.query.format).schema,
    'GET /subjects/:subject/versions/:version/referencedby': (call) => {
      const { subject, version } = versionOf(call)
      return page(call.query, [...new Set(state.referencesTo(subject, version).map(({ id }) => id))])
    },
    'DELETE /subjects/:subject/versions/:version': ({ params: { subject = '', version = '' }, query }) => {
      const permanent = isSet(query, 'permanent')
      return registry.change(() => deleteVersion(state, subject, { version, permanent }))
    },
    'POST /compatibility/subjects/:subject/versions': compatibility,
    'POST /compatibility/subjects/:subject/versions/:version': compatibility,
  }
}

function requestOf(query: Call['query'], body: SchemaRequest): SchemaRequest {
  return { ...body, normalize: isSet(query, 'normalize') }
}
