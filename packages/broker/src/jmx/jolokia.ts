import type { Clock } from '@ottla/platform'
import type { Bean, BeanReader } from './bean-reader.ts'
import { isPattern, type ObjectName, parseObjectName } from './object-name.ts'
import type { Attributes } from './readings.ts'

export interface JolokiaAgent {
  readonly beans: BeanReader
  readonly clock: Clock
  /** The Ottla version. */
  readonly version: string
}

type JolokiaRequest = Readonly<Record<string, unknown>>

const BULK_SIZE_MAX = 1_000
/**
 * The most MBeans that one Jolokia bulk request may read. Once it reaches the limit, the remaining requests in it are
 * rejected.
 */
const BULK_OBJECTS_MAX = 200_000
const NAME_LENGTH_MAX = 1_024

/** The status and Java exception class of each failure, which Jolokia clients use to tell them apart. */
const failures = {
  badRequest: [400, 'java.lang.IllegalArgumentException'],
  badName: [400, 'javax.management.MalformedObjectNameException'],
  readOnly: [403, 'java.lang.SecurityException'],
  noObject: [404, 'javax.management.InstanceNotFoundException'],
  noAttribute: [404, 'javax.management.AttributeNotFoundException'],
} as const

class JolokiaError extends Error {
  readonly kind: keyof typeof failures

  constructor(kind: keyof typeof failures, message: string) {
    super(message)
    this.kind = kind
  }
}

/** Parses the path of a GET request, after `/jolokia/`, into a Jolokia request. */
export function jolokiaRequestOf(path: string): JolokiaRequest {
  const [type = 'version', mbean, attribute] = partsOf(path)
  if (type === 'list') return { type, path: path.slice(path.indexOf(type) + type.length + 1) }
  return { type, mbean, attribute: attribute?.includes(',') ? attribute.split(',') : attribute }
}

/**
 * Handles one Jolokia request or an array of them. Supports read, search, list and version. Failures are returned as
 * responses, not thrown.
 */
export async function answerJolokia(body: unknown, agent: JolokiaAgent): Promise<unknown> {
  let objectCount = 0
  const find: Find = async (name) => {
    if (objectCount > BULK_OBJECTS_MAX)
      throw new JolokiaError('badRequest', `a bulk request may read at most ${BULK_OBJECTS_MAX} objects`)
    const found = await agent.beans.read(name)
    objectCount += found.size
    return found
  }
  if (!Array.isArray(body)) return answerOne(body, agent, find)
  if (body.length > BULK_SIZE_MAX)
    return failureOf(new JolokiaError('badRequest', `a bulk request may have at most ${BULK_SIZE_MAX} requests`))
  const answers: unknown[] = []
  for (const request of body) answers.push(await answerOne(request, agent, find))
  return answers
}

type Find = (name: ObjectName) => Promise<Map<string, Bean>>

async function answerOne(request: unknown, { clock, version }: JolokiaAgent, find: Find): Promise<object> {
  try {
    if (typeof request !== 'object' || request === null)
      throw new JolokiaError('badRequest', 'a request must be a JSON object')
    const value = await resultOf(request as JolokiaRequest, version, find)
    return { request, value, timestamp: Math.floor(clock.now() / 1_000), status: 200 }
  } catch (error) {
    if (!(error instanceof JolokiaError)) throw error
    return { request, ...failureOf(error) }
  }
}

function failureOf({ kind, message }: JolokiaError): object {
  const [status, type] = failures[kind]
  return { error_type: type, error: `${type} : ${message}`, status }
}

async function resultOf(
  { type, mbean, attribute, path }: JolokiaRequest,
  version: string,
  find: Find,
): Promise<unknown> {
  switch (typeof type === 'string' && type.toLowerCase()) {
    case 'version':
      return { agent: version, protocol: '7.2', info: { product: 'Ottla', version } }
    case 'search':
      return [...(await find(nameOf(mbean))).keys()]
    case 'read':
      return read(mbean, attribute, find)
    case 'list':
      return list(typeof path === 'string' ? partsOf(path) : [], find)
    case 'write':
    case 'exec':
      throw new JolokiaError('readOnly', 'metrics can only be read')
    default:
      throw new JolokiaError('badRequest', 'type must be read, search, list or version')
  }
}

async function read(mbean: unknown, attribute: unknown, find: Find): Promise<unknown> {
  const name = nameOf(mbean)
  const wanted = new Set([attribute].flat().filter((one): one is string => typeof one === 'string' && one !== ''))
  const found = await find(name)
  const [first] = found.values()
  if (first === undefined) throw new JolokiaError('noObject', String(mbean))
  if (isPattern(name)) {
    const picked = Array.from(found, ([key, bean]) => [key, pick(bean, wanted)] as const)
    return Object.fromEntries(picked.filter(([, attributes]) => Object.keys(attributes).length > 0))
  }
  const missing = [...wanted].find((one) => !Object.hasOwn(first.attributes, one))
  if (missing !== undefined) throw new JolokiaError('noAttribute', `${mbean} has no attribute ${missing}`)
  return typeof attribute === 'string' && wanted.size > 0 ? first.attributes[attribute] : pick(first, wanted)
}

function pick({ attributes }: Bean, wanted: ReadonlySet<string>): Attributes {
  return wanted.size === 0
    ? attributes
    : Object.fromEntries(Object.entries(attributes).filter(([key]) => wanted.has(key)))
}

/** Returns the tree of domains, MBeans and attributes, starting at the level that the path names. */
async function list([domain, properties, part]: readonly string[], find: Find): Promise<unknown> {
  const tree: Record<string, Record<string, { attr: object }>> = {}
  for (const [key, { name, attributes }] of await find(nameOf(`${domain ?? '*'}:${properties ?? '*'}`))) {
    const described = Object.entries(attributes).map(([attribute, value]) => [
      attribute,
      { type: typeof value === 'number' ? 'double' : 'java.lang.String', rw: false },
    ])
    tree[name.domain] ??= {}
    tree[name.domain]![key.slice(name.domain.length + 1)] = { attr: Object.fromEntries(described) }
  }
  if (domain === undefined) return tree
  const [objects] = Object.values(tree)
  if (objects === undefined) throw new JolokiaError('noObject', `${domain}:${properties ?? '*'}`)
  if (properties === undefined) return objects
  const [object] = Object.values(objects)
  return part === 'attr' ? object!.attr : object
}

function nameOf(mbean: unknown): ObjectName {
  const name = typeof mbean === 'string' && mbean.length <= NAME_LENGTH_MAX ? parseObjectName(mbean) : undefined
  if (name !== undefined) return name
  throw new JolokiaError('badName', `mbean must be DOMAIN:KEY=VALUE,... of at most ${NAME_LENGTH_MAX} characters`)
}

/** Splits a Jolokia path at slashes. `!` escapes the next character, so that a part can contain a slash. */
function partsOf(path: string): string[] {
  return Array.from(path.matchAll(/(?:[^/!]|!.)+/g), ([part]) => part.replace(/!(.)/g, '$1'))
}
