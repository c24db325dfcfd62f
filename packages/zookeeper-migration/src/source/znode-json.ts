import { createHash } from 'node:crypto'
import { type Uuid, uuidFromBytes } from '@ottla/protocol'
import type { Findings } from '../findings.ts'
import type { ZnodeReader } from '../zookeeper/znode-reader.ts'

/** The znodes of a cluster, and the collector for problems with them. */
export interface Source {
  readonly znodes: ZnodeReader
  readonly findings: Findings
}

export type JsonObject = Readonly<Record<string, unknown>>

/** A znode's content is not in the format that Kafka writes. */
export class ShapeError extends Error {}

/**
 * Reads a znode with a JSON object, and converts it with `parse`. Returns `undefined` if the znode is missing or empty.
 * Malformed content also returns `undefined`, and is reported as an obstacle without quoting it, since it may be secret.
 */
export async function readJson<Value>(
  { znodes, findings }: Source,
  path: string,
  parse: (json: JsonObject, version: number) => Value,
): Promise<Value | undefined> {
  const znode = await znodes.read(path)
  if (znode === undefined || znode.text === '') return undefined
  try {
    return parse(asObject(JSON.parse(znode.text), 'the content'), znode.version)
  } catch (error) {
    if (!(error instanceof ShapeError || error instanceof SyntaxError)) throw error
    findings.obstacle(`znode ${path}`, error instanceof ShapeError ? error.message : 'the content is not JSON')
    return undefined
  }
}

export function asObject(value: unknown, what: string): JsonObject {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as JsonObject
  throw new ShapeError(`${what} is not an object`)
}

export function asList(value: unknown, what: string): readonly unknown[] {
  if (Array.isArray(value)) return value
  throw new ShapeError(`${what} is not a list`)
}

export function asString(value: unknown, what: string): string {
  if (typeof value === 'string') return value
  throw new ShapeError(`${what} is not a string`)
}

/** Also accepts digits in a string, which is how Kafka writes producer ids. */
export function asInteger(value: unknown, what: string): number {
  const number = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value
  if (Number.isSafeInteger(number)) return number as number
  throw new ShapeError(`${what} is not an integer`)
}

export function asIntegers(value: unknown, what: string): number[] {
  return asList(value, what).map((element) => asInteger(element, `an element of ${what}`))
}

/** Reads the settings of an entity, such as `topics/orders`. */
export async function readSettings(source: Source, entity: string): Promise<Map<string, string>> {
  const entries = await readJson(source, `/config/${entity}`, ({ config }) =>
    Object.entries(asObject(config, 'config')).map(([name, value]) => [name, asString(value, name)] as const),
  )
  return new Map(entries)
}

/** Decodes a user or client name. Kafka escapes them with Java's URLEncoder, whose decoder keeps `+` for a space. */
export function decodeName(text: string): string {
  const bytes = text
    .replaceAll('+', ' ')
    .replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
  return /[\u0080-\uffff]/.test(text) ? text : Buffer.from(bytes, 'latin1').toString()
}

/** Derives an id from names, so that every run of the migration, on every machine, chooses the same one. */
export function deriveUuid(...names: string[]): Uuid {
  const bytes = createHash('sha256').update(JSON.stringify(names)).digest()
  // Kafka reserves the ids whose first bytes are zero, and avoids those that start with a dash in base64.
  bytes[0] = (bytes[0]! & 0x7f) | 0x04
  return uuidFromBytes(bytes)
}
