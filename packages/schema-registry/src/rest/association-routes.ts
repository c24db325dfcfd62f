import { HttpError } from '@ottla/http-server'
import { HttpResponse } from '@ottla/http-server/api'
import { type Association, topicSubjectOf } from '../registry/association.ts'
import { associate, dissociate, parseAssociations, subjectOf } from '../registry/association-changes.ts'
import type { SchemaVersion } from '../registry/records.ts'
import { RegistryError } from '../registry/registry-error.ts'
import { register } from '../registry/schemas.ts'
import { checkContext, DEFAULT_CONTEXT } from '../registry/subject.ts'
import type { SchemaRegistry } from '../schema-registry.ts'
import { type Call, isSet, listOf, page, type Route, type Routes } from './call.ts'
import { checkMayImportId, checkMayWrite, checkReferences, mayRead } from './guarded.ts'
import type { Responses } from './responses.ts'

type Fields = Readonly<Record<string, unknown>>

const BATCH_MAX = 1_000

/** The routes for associations between topics and subjects. */
export function associationRoutes(registry: SchemaRegistry, answers: Responses): Routes {
  const { state } = registry
  const list = (call: Call, found: readonly Association[]) => page(call.query, filtered(call, found, call.query))

  const create = async (call: Call, body: Fields, mayUpdate: boolean) => {
    const dryRun = isSet(call.query, 'dryRun')
    const request = parseAssociations(body, { context: contextOf(call), dryRun })
    for (const requested of request.associations) {
      checkMayAssociate(call, { ...request, ...requested, subject: subjectOf(request, requested) })
      checkReferences(call, subjectOf(request, requested), requested.schema?.references)
      checkMayImportId(call, state, subjectOf(request, requested), requested.schema?.id)
    }
    // Validate first, so that no schema is registered for an association that would then be rejected.
    await registry.change(() => {
      associate(state, request, { mayUpdate, isRegistered: false })
      for (const requested of request.associations) {
        if (requested.schema !== undefined) register(state, subjectOf(request, requested), requested.schema)
      }
      return { records: [], answer: undefined }
    })
    const { associations: requestedAssociations, ...resource } = request
    if (dryRun) return { ...resource, resourceId: resource.resourceId || undefined }
    const schemas = new Map<string, SchemaVersion>()
    for (const requested of requestedAssociations) {
      const { schema } = requested
      if (schema === undefined) continue
      const registered = await registry.change(() => register(state, subjectOf(request, requested), schema))
      schemas.set(requested.associationType, state.version(registered.subject, registered.version) ?? registered)
    }
    const associations = await registry.change(() => associate(state, request, { mayUpdate, isRegistered: true }))
    return { ...resource, associations: associations.map((one) => infoOf(one, schemas.get(one.associationType))) }
  }
  const infoOf = (association: Association, schema: SchemaVersion | undefined) => {
    const { subject, associationType, lifecycle, frozen } = association
    const shown = schema === undefined ? {} : { schema: answers.version(schema) }
    return { subject, associationType, lifecycle, frozen, ...shown }
  }
  const remove = (call: Call, resourceId: string, query: Fields) =>
    registry.change(() => {
      const change = dissociate(state, resourceId, {
        resourceType: String(query.resourceType ?? 'topic'),
        associationTypes: listOf(query.associationType),
        cascade: isSet(call.query, 'cascadeLifecycle'),
        authorize: (association) => {
          if (!isVisible(call, association))
            throw new HttpError(403, `This user is not authorized to delete the associations of ${resourceId}`)
          checkMayAssociate(call, association)
        },
      })
      return { records: isSet(call.query, 'dryRun') ? [] : change.records, answer: undefined }
    })
  /** Handles one request of a batch. All of its operations must have the same `opType`. */
  const mutate = async (call: Call, request: Fields) => {
    const operations = (Array.isArray(request.associations) ? request.associations : []) as readonly Fields[]
    const kinds = new Set(operations.map(({ opType }) => opType))
    if (kinds.size > 1) throw new RegistryError('invalidAssociation', 'The operations of one request need one "opType"')
    if (!kinds.has('DELETE')) return create(call, request, kinds.has('UPSERT'))
    const { resourceName, resourceNamespace, resourceId, resourceType } = request
    const associationType = operations.flatMap((one) => one.associationType ?? [])
    await remove(call, String(resourceId), { resourceType, associationType })
    return { resourceName, resourceNamespace, resourceId, resourceType }
  }
  const put: Route = (call) => create(call, { resourceId: call.params.id, ...call.body }, true)

  return {
    'GET /associations/subjects/:subject': (call) =>
      list(
        call,
        state.associations.ofSubject(call.params.subject ?? '').filter((one) => isVisible(call, one)),
      ),
    'GET /associations/resources/:id': (call) => list(call, state.associations.ofResourceId(call.params.id ?? '')),
    // The router requires parameters at the same position to have the same name, so `:id` is the namespace here.
    'GET /associations/resources/:id/:name': (call) => {
      const { id: namespace, name = '' } = call.params
      return list(call, inNamespace(state.associations.ofResourceName(name), namespace))
    },
    'POST /associations': (call) => create(call, call.body, false),
    'PUT /associations': put,
    'PUT /associations/resources/:id': put,
    'DELETE /associations/resources/:id': (call) => remove(call, call.params.id ?? '', call.query),
    // In a route name, a double colon stands for a literal colon in the path.
    'POST /associations::batchGet': (call) =>
      batch(call, async (request) => {
        const { resourceName, resourceNamespace, resourceId } = request
        const named = typeof resourceName === 'string' ? state.associations.ofResourceName(resourceName) : undefined
        const found = named ?? state.associations.ofResourceId(String(resourceId))
        const query = { ...request, associationType: request.associationTypes }
        const wanted = filtered(call, inNamespace(found, resourceNamespace), query)
        const [first] = wanted
        const resource = {
          resourceName: first?.resourceName ?? resourceName,
          resourceNamespace: first?.resourceNamespace ?? resourceNamespace,
          resourceId: first?.resourceId ?? resourceId,
          resourceType: request.resourceType ?? 'topic',
        }
        const newest = (subject: string) =>
          isSet(call.query, 'includeSchemas') ? state.versionsOf(subject).findLast((one) => !one.isDeleted) : undefined
        return { ...resource, associations: wanted.map((one) => infoOf(one, newest(one.subject))) }
      }),
    'POST /associations::batchMutate': (call) => batch(call, (request) => mutate(call, request)),
  }
}

/** Serializers follow an association, so it needs the permission to change the topic's own subject too. */
function checkMayAssociate(
  call: Call,
  association: Pick<Association, 'subject' | 'resourceName' | 'associationType'>,
): void {
  checkMayWrite(call, association.subject)
  checkMayWrite(call, topicSubjectOf(association))
}

function isVisible(call: Call, association: Association): boolean {
  return mayRead(call, association.subject) && mayRead(call, topicSubjectOf(association))
}

/** Runs a batch. Each request gets its own result, so that a rejected request does not fail the others. */
async function batch(call: Call, run: (request: Fields) => Promise<unknown>): Promise<HttpResponse> {
  const { requests } = call.body
  if (!Array.isArray(requests) || requests.length > BATCH_MAX) {
    throw new RegistryError('invalidAssociation', `"requests" has to be a list of at most ${BATCH_MAX} requests`)
  }
  const results: unknown[] = []
  for (const request of requests) {
    try {
      results.push({ result: await run((request ?? {}) as Fields) })
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      const { code, message } = error.forReader((subject) => mayRead(call, subject))
      results.push({ error: { error_code: code, message } })
    }
  }
  return new HttpResponse(207, JSON.stringify({ results }))
}

function inNamespace(found: readonly Association[], namespace: unknown): readonly Association[] {
  if (namespace === undefined || namespace === '-') return found
  return found.filter(({ resourceNamespace }) => resourceNamespace === namespace)
}

function filtered(call: Call, found: readonly Association[], query: Fields): readonly Association[] {
  const { resourceType = 'topic', lifecycle } = query
  const types = listOf(query.associationType)
  return found.filter(
    (one) =>
      mayRead(call, one.subject) &&
      one.resourceType === resourceType &&
      (types.length === 0 || types.includes(one.associationType)) &&
      (lifecycle === undefined || one.lifecycle === lifecycle),
  )
}

function contextOf({ query: { context } }: Call): string {
  return typeof context === 'string' && context !== '' ? checkContext(context) : DEFAULT_CONTEXT
}
