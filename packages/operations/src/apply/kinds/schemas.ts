import { messageOf } from '@ottla/platform'
import { InputError } from '@ottla/record-io'
import {
  type Adapter,
  type Difference,
  deletionOf,
  inTurn,
  isForbidden,
  type RestService,
  type Step,
  warnOfLeftovers,
} from '../adapter.ts'
import type { Declaration, DeclaredVersion } from '../declaration.ts'
import { dependenciesFirst } from '../dependency-order.ts'
import type { KafkaFile } from '../file/format.ts'
import { escapeVariables } from '../file/variables.ts'
import { topicNamed } from '../graph.ts'
import { isInternalName, type TopicsState } from './topics.ts'

interface StoredVersion
  extends Omit<DeclaredVersion, 'schemaType' | 'references'>,
    Partial<Omit<DeclaredVersion, 'schema'>> {
  readonly version: number
  readonly metadata?: unknown
  readonly ruleSet?: unknown
}

interface SubjectState {
  /** The level in force, which may be the registry's. */
  readonly compatibility: string
  readonly policy: string
  /** The settings in which the subject differs from the registry. */
  readonly overridden: readonly ('compatibility' | 'compatibilityPolicy')[]
  /** The schema that is about to become the latest. It is null if one of its references is not registered yet. */
  readonly planned: DeclaredVersion | null | undefined
  readonly latest: number | undefined
  /** The version number of each declared schema that is registered. */
  readonly matches: readonly (number | undefined)[]
  /** All versions, if subjects are exported or may be deleted. */
  readonly history: readonly StoredVersion[]
}

export interface SchemasState {
  readonly names: readonly string[]
  readonly internalNames: readonly string[]
  readonly subjects: ReadonlyMap<string, SubjectState>
}

interface Work {
  readonly declaration?: Declaration
  readonly level?: string | undefined
  readonly policy?: string | undefined
  readonly added: readonly DeclaredVersion[]
  /** Whether a new subject gets a history, which may be older than its level. */
  readonly isImport?: boolean
}

interface Config {
  readonly compatibilityLevel: string
  readonly compatibilityPolicy?: string
}

const settingsOf = ({ compatibilityLevel, compatibilityPolicy = 'STRICT' }: Config) => ({
  compatibility: compatibilityLevel,
  compatibilityPolicy,
})
const pathOf = (subject: string) => `/subjects/${encodeURIComponent(subject)}`
const configOf = (subject: string) => `/config/${encodeURIComponent(subject)}`

/** Returns the topic that a subject may be named after. `key`, `value` or a record's name follows it, and has no hyphen. */
export const topicOfSubject = (subject: string) => /^(.+)-[^-]+$/.exec(subject)?.[1]

export const schemas: Adapter<SchemasState, Work> = {
  kind: 'schema',
  section: 'schemas',
  service: 'registry',

  async read(services, declaration, depth, earlier) {
    const registry = services.registry!
    // A cycle is rejected here, because looking up its schemas would never end.
    orderSubjects(declaration)
    const listed = depth === 'declared' ? [] : await registry.request<string[]>('GET', '/subjects')
    const topics = (earlier?.get('topic') as TopicsState | undefined)?.topics
    const isInternal = (name: string) => topics?.get(topicOfSubject(name) ?? '')?.isInternal ?? isInternalName(name)
    const names = listed.filter((name) => !isInternal(name)).sort()
    const shared = await registry
      .request<Config>('GET', '/config')
      .catch((error) => (isForbidden(error) ? undefined : Promise.reject(error)))
    const subjects = new Map<string, SubjectState>()
    const mayBeDeleted = (name: string) => !declaration.schemas.has(name) && declaration.owns(name)
    // Any version of any subject can reference one that would be deleted.
    const whole = new Set(depth === 'all' || names.some(mayBeDeleted) ? names : [])
    for (const name of new Set([...declaration.schemas.keys(), ...whole])) {
      const numbers = (await orAbsent(registry.request<number[]>('GET', `${pathOf(name)}/versions`))) ?? []
      const config = await registry.request<Config>('GET', `${configOf(name)}?defaultToGlobal=true`)
      const [matches, history]: [(number | undefined)[], StoredVersion[]] = [[], []]
      for (const version of declaration.schemas.get(name)?.versions ?? [])
        matches.push(numbers.length === 0 ? undefined : await findVersion(registry, declaration, name, version))
      for (const number of whole.has(name) ? numbers : [])
        history.push(await registry.request('GET', `${pathOf(name)}/versions/${number}`))
      const last = matches.at(-1) === undefined ? declaration.schemas.get(name)?.versions.at(-1) : undefined
      const planned = last && ((await findBody(registry, declaration, last)) ?? null)
      const [own, usual] = [config, shared ?? config].map(settingsOf)
      const overridden = (['compatibility', 'compatibilityPolicy'] as const).filter((one) => own![one] !== usual![one])
      subjects.set(name, {
        compatibility: own!.compatibility,
        policy: own!.compatibilityPolicy,
        overridden,
        planned,
        latest: numbers.at(-1),
        matches,
        history,
      })
    }
    return { names, internalNames: listed.filter(isInternal), subjects }
  },

  plan(declaration, state, _options, findings) {
    return orderSubjects(declaration).flatMap((name): Step<Work>[] => {
      const declared = declaration.schemas.get(name)!
      const { at, compatibility, compatibilityPolicy, versions } = declared
      const { latest, matches, ...current } = state.subjects.get(name)!
      // Registering an earlier version after a later one would make it the latest.
      const added = versions.slice(matches.findLastIndex((number) => number !== undefined) + 1)
      if (added.length === 0 && versions.length > 0 && matches.at(-1) !== latest)
        findings.warn(at, `the schema of ${name} is its version ${matches.at(-1)}, but the latest is ${latest}`)
      const isImport = latest === undefined && added.length > 1 && compatibility !== undefined
      const level = isImport || compatibility !== current.compatibility ? compatibility : undefined
      const differences: Difference[] = added.map(({ schemaType }) => ({
        field: 'version',
        to: `a new ${schemaType} schema`,
      }))
      if (level !== undefined) differences.unshift({ field: 'compatibility', from: current.compatibility, to: level })
      const policy = compatibilityPolicy === current.policy ? undefined : compatibilityPolicy
      if (policy !== undefined) differences.unshift({ field: 'compatibilityPolicy', from: current.policy, to: policy })
      const leftovers = current.overridden.filter((setting) => declared[setting] === undefined)
      warnOfLeftovers(findings, at, `schema ${name}`, leftovers, 'declare the value that it should have')
      if (differences.length === 0) return []
      const action = latest === undefined && added.length > 0 ? 'create' : 'update'
      return [{ action, name, at, differences, work: { declaration, level, policy, added, isImport } }]
    })
  },

  undeclared(declaration, { names, subjects }) {
    // A registry rejects the deletion of a subject that another one references.
    return dependenciesFirst(names, (name) => listReferences(subjects.get(name)?.history))
      .reverse()
      .filter((name) => !declaration.schemas.has(name))
      .map((name) => ({ step: deletionOf(name, { added: [] }, 'producers no longer find its schemas'), names: [name] }))
  },

  uses(declaration, { subjects }) {
    return [...subjects].map(([name, { history }]) => {
      const references = listReferences([...(declaration.schemas.get(name)?.versions ?? []), ...history])
      const topic = topicOfSubject(name)
      return {
        name,
        reads: references.map((other) => ({ kind: 'schema', name: other })),
        partOf: topic === undefined ? undefined : topicNamed(topic),
      }
    })
  },

  async check(services, steps, context) {
    const registry = services.registry!
    const planned = new Set(steps.filter(({ work }) => work.added.length > 0).map(({ name }) => name))
    for (const step of steps) {
      const { name, at, action, work } = step
      const [version, ...later] = work.added
      if (version === undefined) continue
      const waits = version.references.some(({ subject }) => planned.has(subject))
      // The registry can compare a schema only under the level that it has now.
      const changesLevel = action === 'update' && (work.level ?? work.policy) !== undefined
      if (waits || changesLevel || later.length > 0) context.defer(step)
      if (waits) continue
      try {
        const body = await requireBody(registry, work.declaration!, version)
        const path = `/compatibility${pathOf(name)}/versions?verbose=true`
        const verdict = await registry.request<{ is_compatible: boolean; messages?: string[] }>('POST', path, body)
        if (!verdict.is_compatible && !changesLevel)
          context.problem(
            at,
            `the registry would reject the schema of ${name}: ${verdict.messages?.filter((one) => !/^\{?oldSchema:/.test(one)).join(' ')}`,
          )
      } catch (error) {
        context.problem(at, `schema ${name}: ${messageOf(error)}`)
      }
    }
  },

  apply(services, steps, report) {
    const registry = services.registry!
    const send = async ({ name, action, work: { declaration, level, policy, added, isImport } }: Step<Work>) => {
      if (action === 'delete') return registry.request('DELETE', pathOf(name))
      const setLevel = (compatibility: string) => registry.request('PUT', configOf(name), { compatibility })
      if (policy !== undefined) await registry.request('PUT', configOf(name), { compatibilityPolicy: policy })
      if (level !== undefined) await setLevel(isImport ? 'NONE' : level)
      for (const version of added)
        await registry.request('POST', `${pathOf(name)}/versions`, await requireBody(registry, declaration!, version))
      return isImport && setLevel(level!)
    }
    return inTurn(steps, send, report)
  },

  describe({ subjects, internalNames }, findings) {
    if (internalNames.length > 0)
      findings.warn(undefined, `the subjects of internal topics are left out: ${internalNames.join(', ')}`)
    const entries = [...subjects].map(([name, { compatibility, policy, history, latest }]) => {
      if (history.some(({ metadata, ruleSet }) => metadata || ruleSet))
        findings.warn(undefined, `the metadata and rules of ${name} are left out`)
      if (latest !== history.length)
        findings.warn(
          undefined,
          `${name} has deleted versions, so another registry will number its versions differently`,
        )
      const versions = history.map(({ schemaType = 'AVRO', schema, references = [] }) => ({
        type: schemaType,
        schema: escapeVariables(schema),
        ...(references.length > 0 && { references }),
      }))
      return [
        name,
        {
          compatibility,
          ...(policy !== 'STRICT' && { compatibilityPolicy: policy }),
          ...versions.at(-1),
          ...(versions.length > 1 && { earlier: versions.slice(0, -1) }),
        },
      ]
    })
    return { schemas: Object.fromEntries(entries) as KafkaFile['schemas'] }
  },
}

/** Returns the declared subjects, each after those that it references. */
function orderSubjects({ schemas: declared }: Declaration): string[] {
  const rejectCycle = (name: string) => {
    throw new InputError(`${declared.get(name)!.at()}: the references of ${name} form a cycle`)
  }
  const ordered = dependenciesFirst(
    declared.keys(),
    (name) => listReferences(declared.get(name)?.versions),
    rejectCycle,
  )
  return ordered.filter((name) => declared.has(name))
}

function listReferences(versions: readonly Partial<DeclaredVersion>[] = []): string[] {
  return versions.flatMap(({ references = [] }) => references.map(({ subject }) => subject))
}

/** Returns a schema with the version of each reference, or `undefined` if a referenced schema is not registered. */
async function findBody(
  registry: RestService,
  declaration: Declaration,
  schema: DeclaredVersion,
): Promise<DeclaredVersion | undefined> {
  const references = []
  for (const reference of schema.references) {
    const { subject, version: wanted } = reference
    const declared = wanted === undefined ? declaration.schemas.get(subject)?.versions.at(-1) : undefined
    const version = declared
      ? await findVersion(registry, declaration, subject, declared)
      : (await orAbsent(registry.request<StoredVersion>('GET', `${pathOf(subject)}/versions/${wanted ?? 'latest'}`)))
          ?.version
    if (version === undefined) return undefined
    references.push({ ...reference, version })
  }
  return { ...schema, references }
}

async function requireBody(registry: RestService, declaration: Declaration, schema: DeclaredVersion) {
  const body = await findBody(registry, declaration, schema)
  if (body !== undefined) return body
  throw new InputError(
    `a referenced schema is not registered; it references ${schema.references.map((one) => one.subject).join(', ')}`,
  )
}

async function findVersion(registry: RestService, declaration: Declaration, subject: string, schema: DeclaredVersion) {
  const body = await findBody(registry, declaration, schema)
  return body && (await orAbsent(registry.request<StoredVersion>('POST', pathOf(subject), body)))?.version
}

/** An invalid schema, with the code 42201, is not registered either. The check then reports it with its place. */
function orAbsent<T>(response: Promise<T>): Promise<T | undefined> {
  return response.catch((error: { code?: number }) => {
    if ([40401, 40402, 40403, 42201].includes(error.code ?? 0)) return undefined
    throw error
  })
}
