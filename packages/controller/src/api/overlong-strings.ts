import { type MetadataImage, parseConfigKey } from '@ottla/metadata'
import { isOverlongString, isShortenedString, shortenString } from '@ottla/protocol'

/**
 * Earlier releases could store names longer than Kafka's string limit. No request can carry such a name, and responses
 * show it shortened. This function replaces each shortened name in a request with the stored name, so that an operator
 * can still delete such a resource.
 */
export function withStoredNames<Request>(request: Request, image: MetadataImage): Request {
  let stored: Map<string, string> | undefined
  const resolve = (value: unknown): unknown => {
    if (typeof value === 'string' && isShortenedString(value)) {
      stored ??= new Map([...namesIn(image)].filter(isOverlongString).map((name) => [shortenString(name), name]))
      return stored.get(value) ?? value
    }
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
    if (Array.isArray(value)) return value.map(resolve)
    return Object.fromEntries(Object.entries(value).map(([field, part]) => [field, resolve(part)]))
  }
  return hasShortenedString(request) ? (resolve(request) as Request) : request
}

function hasShortenedString(value: unknown): boolean {
  if (typeof value === 'string') return isShortenedString(value)
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false
  return Object.values(value).some(hasShortenedString)
}

function* namesIn({ configs, acls, clientQuotas, scramCredentials }: MetadataImage): Generator<string> {
  for (const [key, settings] of configs) {
    yield parseConfigKey(key).resourceName
    for (const setting of settings) yield* setting
  }
  for (const { resourceName, principal, host } of acls.values()) yield* [resourceName, principal, host]
  for (const { entity } of clientQuotas.values()) for (const { name } of entity) yield name ?? ''
  for (const { name } of scramCredentials.values()) yield name
}
