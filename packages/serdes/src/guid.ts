import { createHash } from 'node:crypto'
import type { SchemaExtras } from './data-contract.ts'
import { ruleLists } from './data-contract.ts'

/** A reference to a version of another subject. */
export interface SchemaReference {
  /** The name by which the schema refers to it. For Avro, this is the full name of the type. */
  readonly name: string
  readonly subject: string
  readonly version: number
}

/**
 * Computes the GUID of a schema: an MD5 of its canonical text, references, metadata and rules. It is the same in every
 * registry.
 */
export function guidOf(text: string, references: readonly SchemaReference[], extras: SchemaExtras = {}): string {
  const hash = createHash('md5').update(text, 'utf8')
  for (const { name, subject, version } of references) {
    const number = Buffer.alloc(4)
    number.writeInt32BE(version)
    hash.update(name, 'utf8').update(subject, 'utf8').update(number)
  }
  for (const part of partsOf(extras)) hash.update(part)
  return guidFromHex(hash.digest('hex'))
}

const PRESENT = Uint8Array.of(1)

function* partsOf({ metadata, ruleSet }: SchemaExtras): Generator<string | Uint8Array> {
  if (metadata !== undefined) {
    yield PRESENT
    for (const [path, tags] of byName(metadata.tags)) yield* [path, ...tags]
    for (const property of byName(metadata.properties)) yield* property
    yield* metadata.sensitive ?? []
  }
  if (ruleSet === undefined) return
  yield PRESENT
  for (const list of ruleLists) {
    for (const { name, doc, kind, mode, type, tags, params, expr, onSuccess, onFailure, disabled } of ruleSet[list] ??
      []) {
      yield* [name, doc, kind, mode, type].filter((part) => part !== undefined)
      yield* tags ?? []
      for (const parameter of byName(params)) yield* parameter
      yield* [expr, onSuccess, onFailure].filter((part) => part !== undefined)
      if (disabled) yield PRESENT
    }
  }
}

/** Returns entries sorted by name. Insertion order is not reliable, because JavaScript puts numeric keys first. */
function byName<Value>(values: Readonly<Record<string, Value>> = {}): [string, Value][] {
  return Object.entries(values).sort(([one], [other]) => (one < other ? -1 : 1))
}

/** Encodes a GUID in Base64, as the registry's topic stores it. */
export function guidToBase64(guid: string): string {
  return Buffer.from(guid.replaceAll('-', ''), 'hex').toString('base64')
}

/** Converts a Base64 GUID to its form with dashes. */
export function guidFromBase64(bytes: string): string {
  return guidFromHex(Buffer.from(bytes, 'base64').toString('hex'))
}

/** Formats 32 hexadecimal digits as a GUID with dashes. */
export function guidFromHex(hex: string): string {
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-')
}
