import {
  type Association,
  associationRecord,
  associationTombstone,
  guidOfAssociation,
  type Lifecycle,
  topicSubjectOf,
} from './association.ts'
import type { SchemaRequest } from './candidate.ts'
import type { Change } from './records.ts'
import { type Mention, RegistryError } from './registry-error.ts'
import { eraseSubject } from './schemas.ts'
import type { RegistryState } from './state.ts'
import { checkSubject, inContext } from './subject.ts'

/** A request to associate a topic's keys or values with subjects. */
export interface AssociationRequest {
  readonly resourceName: string
  readonly resourceNamespace: string
  readonly resourceId: string
  readonly resourceType: string
  readonly associations: readonly RequestedAssociation[]
}

export interface RequestedAssociation {
  readonly subject: string | undefined
  readonly associationType: AssociationType
  readonly lifecycle: Lifecycle | undefined
  readonly frozen: boolean | undefined
  /** A schema to register under the subject first. */
  readonly schema: SchemaRequest | undefined
}

const associationTypes = ['key', 'value'] as const
type AssociationType = (typeof associationTypes)[number]

type Fields = Readonly<Record<string, unknown>>

export interface ParseOptions {
  /** The context for subjects that do not name one. */
  readonly context: string
  /** Whether the request only validates. A dry run needs no resource ID. */
  readonly dryRun: boolean
}

export function parseAssociations(given: Fields, { context, dryRun }: ParseOptions): AssociationRequest {
  const { associations, resourceType = 'topic' } = given
  if (resourceType !== 'topic') throw invalid('"resourceType" has to be topic')
  if (!Array.isArray(associations) || associations.length === 0) throw invalid('"associations" has to be a list')
  const parsed = associations.map((one) => parseRequestedAssociation(one ?? {}, context))
  const types = parsed.map(({ associationType }) => associationType)
  const twice = types.find((type, index) => types.indexOf(type) !== index)
  if (twice !== undefined) throw invalid(`there are two associations for the ${twice} of the topic`)
  return {
    resourceName: textOf(given, 'resourceName'),
    resourceNamespace: textOf(given, 'resourceNamespace'),
    resourceId: dryRun ? String(given.resourceId ?? '') : textOf(given, 'resourceId'),
    resourceType,
    associations: parsed,
  }
}

function parseRequestedAssociation(given: Fields, context: string): RequestedAssociation {
  const { subject, associationType = 'value', lifecycle, frozen, schema, normalize } = given
  const type = associationTypes.find((one) => one === associationType)
  if (type === undefined) throw invalid('"associationType" has to be key or value')
  if (lifecycle !== undefined && lifecycle !== null && lifecycle !== 'STRONG' && lifecycle !== 'WEAK') {
    throw invalid('"lifecycle" has to be STRONG or WEAK')
  }
  if (lifecycle === 'WEAK' && frozen === true) throw invalid('"frozen" requires the lifecycle STRONG')
  if ((subject ?? '') !== '' && typeof subject !== 'string') throw invalid('"subject" has to be a string')
  return {
    subject: typeof subject === 'string' && subject !== '' ? checkSubject(inContext(subject, context)) : undefined,
    associationType: type,
    lifecycle: lifecycle ?? undefined,
    frozen: typeof frozen === 'boolean' ? frozen : undefined,
    schema:
      schema === undefined || schema === null ? undefined : { ...(schema as Fields), normalize: normalize === true },
  }
}

/** Returns the subject of a requested association, or the topic's default subject if it names none. */
export function subjectOf(request: AssociationRequest, { subject, associationType }: RequestedAssociation): string {
  const { resourceName, resourceNamespace } = request
  return subject ?? `:.${resourceNamespace}:${resourceName}-${associationType}`
}

export interface AssociateOptions {
  /** Whether existing associations may be updated. */
  readonly mayUpdate: boolean
  /** Whether the request's schemas have already been registered. */
  readonly isRegistered: boolean
}

export function associate(
  state: RegistryState,
  request: AssociationRequest,
  options: AssociateOptions,
): Change<readonly Association[]> {
  const wanted = request.associations.map((requested) => associationOf(state, request, { requested, ...options }))
  const records = wanted.filter(({ isNew }) => isNew).map(({ association }) => associationRecord(association))
  return { records, answer: wanted.map(({ association }) => association) }
}

interface Wanted {
  readonly association: Association
  /** Whether the association is new or changed, and so must be written. */
  readonly isNew: boolean
}

function associationOf(
  state: RegistryState,
  request: AssociationRequest,
  { requested, mayUpdate, isRegistered }: AssociateOptions & { readonly requested: RequestedAssociation },
): Wanted {
  const { associationType } = requested
  const { resourceName, resourceNamespace, resourceId, resourceType } = request
  const isSame = (one: Association) =>
    one.associationType === associationType &&
    one.resourceName === resourceName &&
    one.resourceNamespace === resourceNamespace
  const old = state.associations.ofResourceName(resourceName).find(isSame)
  const subject = requested.subject ?? old?.subject ?? subjectOf(request, requested)
  const isWithoutSchema = requested.schema === undefined || isRegistered
  if (isWithoutSchema && !state.versionsOf(subject).some(({ isDeleted }) => !isDeleted)) {
    throw new RegistryError(
      'noActiveVersion',
      (mention) => `The subject, ${mention(subject, subject)}, has no schema, and the association does not include one`,
    )
  }
  const frozen = requested.frozen ?? old?.frozen ?? false
  const lifecycle = requested.lifecycle ?? old?.lifecycle ?? (frozen ? 'STRONG' : 'WEAK')
  const place = { subject, resourceName, resourceNamespace, resourceType, associationType }
  const association = {
    subject,
    guid: old?.guid ?? guidOfAssociation(place),
    resourceName,
    resourceNamespace,
    resourceId,
    resourceType,
    associationType,
    lifecycle,
    frozen,
    ...(old?.createTs !== undefined && { createTs: old.createTs }),
  }
  if (old !== undefined && old.subject === subject && old.lifecycle === lifecycle && old.frozen === frozen) {
    return { association: old, isNew: false }
  }
  if (old !== undefined) checkUpdate(old, association, { mayUpdate, mayChangeFrozen: requested.frozen === false })
  if (lifecycle === 'WEAK' && frozen) throw invalid('"frozen" requires the lifecycle STRONG')
  checkOthers(state, association, isSame)
  return { association, isNew: true }
}

function checkUpdate(
  old: Association,
  next: Association,
  { mayUpdate, mayChangeFrozen }: { readonly mayUpdate: boolean; readonly mayChangeFrozen: boolean },
): void {
  const what = (mention: Mention) =>
    `The ${old.associationType} of ${old.resourceName} is associated with ${mention(old.subject, `subject ${old.subject}`)}`
  if (!mayUpdate) throw new RegistryError('resourceAssociated', (mention) => `${what(mention)} already`)
  if (old.subject !== next.subject) {
    throw new RegistryError(
      'invalidAssociation',
      (mention) => `Invalid association: "subject" cannot change: ${what(mention)}`,
    )
  }
  if (old.frozen && !mayChangeFrozen) {
    throw new RegistryError('associationFrozen', (mention) => `${what(mention)}, and frozen`)
  }
}

/** Checks that a subject whose association with a topic has the `STRONG` lifecycle has no other association. */
function checkOthers(state: RegistryState, next: Association, isSame: (one: Association) => boolean): void {
  const [other, ...others] = state.associations.ofSubject(next.subject).filter((one) => !isSame(one))
  if (other === undefined) return
  const what = (mention: Mention) =>
    `The subject, ${mention(next.subject, next.subject)}, is associated with the ${other.associationType} of a topic already, ${mention(topicSubjectOf(other), other.resourceName)}`
  if (next.lifecycle === 'STRONG') throw new RegistryError('subjectAssociated', what)
  if ([other, ...others].some(({ lifecycle }) => lifecycle === 'STRONG')) {
    throw new RegistryError('subjectStronglyAssociated', (mention) => `${what(mention)}, and belongs to it`)
  }
}

export interface Dissociation {
  readonly resourceType: string
  /** The association types to delete. Empty means all. */
  readonly associationTypes: readonly string[]
  /** Whether to also permanently delete the subjects of strong associations. */
  readonly cascade: boolean
  /** Throws if the caller may not delete an association. It runs first, because the other errors describe it. */
  readonly authorize: (association: Association) => void
}

/** Deletes a resource's associations. The response lists the deleted ones. */
export function dissociate(
  state: RegistryState,
  resourceId: string,
  { resourceType, associationTypes: types, cascade, authorize }: Dissociation,
): Change<readonly Association[]> {
  const found = state.associations
    .ofResourceId(resourceId)
    .filter((one) => one.resourceType === resourceType && (types.length === 0 || types.includes(one.associationType)))
  if (found.length === 0)
    throw new RegistryError('associationNotFound', `Resource ${resourceId} has no such association`)
  for (const association of found) authorize(association)
  const frozen = found.find((one) => one.frozen && !cascade)
  if (frozen !== undefined) {
    const text = `The ${frozen.associationType} of ${frozen.resourceName} is associated with subject ${frozen.subject}, and frozen`
    throw new RegistryError('associationFrozen', `${text}; cascadeLifecycle=true deletes both`)
  }
  const subjects = new Set(
    cascade ? found.filter(({ lifecycle }) => lifecycle === 'STRONG').map(({ subject }) => subject) : [],
  )
  const records = [...found.map(associationTombstone), ...[...subjects].flatMap((one) => eraseSubject(state, one))]
  return { records, answer: found }
}

function textOf(given: Fields, name: string): string {
  const text = given[name]
  if (typeof text === 'string' && text !== '' && !/\p{Cc}/u.test(text)) return text
  throw invalid(`"${name}" has to be a string`)
}

function invalid(text: string): RegistryError {
  return new RegistryError('invalidAssociation', `Invalid association: ${text}`)
}
