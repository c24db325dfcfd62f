import { pbkdf2Sync } from 'node:crypto'
import {
  type MetadataRecord,
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  scramCredentialRecord,
  scramMechanisms,
} from '@ottla/metadata'
import type { Random } from '@ottla/platform'
import { StorageToolError } from './storage-tool-error.ts'

/** The first `metadata.version` that supports SCRAM credentials. */
export const SCRAM_LEVEL = { level: 11, name: '3.5-IV2' } as const

const HASH_BYTES = { sha256: 32, sha512: 64 } as const
const SALT_BYTES = 24

/**
 * Converts an `--add-scram` argument to a metadata record. The record contains only the keys derived from the password
 * (RFC 5802), never the password.
 *
 * ```text
 * SCRAM-SHA-256=[name=alice,password=secret]
 * SCRAM-SHA-512=[name=alice,iterations=8192,salt="N3E=",saltedpassword="YCE="]
 * ```
 */
export function scramRecord(text: string, random: Random): MetadataRecord {
  const separator = text.indexOf('=')
  if (separator < 0) throw new StorageToolError(`Failed to find equals sign in SCRAM argument '${text}'`)
  const mechanismName = text.slice(0, separator)
  const known = [...scramMechanisms].find(([, { name }]) => name === mechanismName)
  if (known === undefined) throw new StorageToolError(`The add-scram mechanism ${mechanismName} is not supported.`)
  const [mechanism, { hash }] = known
  const values = valuesOf(text.slice(separator + 1))
  const take = (name: string) => {
    const value = values.get(name)
    values.delete(name)
    return value
  }
  const name = take('name')
  if (name === undefined) throw new StorageToolError("You must supply 'name' to add-scram")
  const iterations = iterationsOf(take('iterations'), mechanismName)
  const salt = take('salt')
  const password = take('password')
  const salted = take('saltedpassword')
  if ((password === undefined) === (salted === undefined)) {
    throw new StorageToolError("You must supply one of 'password' or 'saltedpassword' to add-scram")
  }
  if (salted !== undefined && salt === undefined) {
    throw new StorageToolError("You must supply 'salt' with 'saltedpassword' to add-scram")
  }
  if (values.size > 0) throw new StorageToolError(`Unknown SCRAM configurations: ${[...values.keys()].join(', ')}`)
  const saltBytes = salt === undefined ? random.bytes(SALT_BYTES) : Buffer.from(salt, 'base64')
  const saltedPassword =
    salted === undefined
      ? pbkdf2Sync(password!, saltBytes, iterations, HASH_BYTES[hash], hash)
      : Buffer.from(salted, 'base64')
  return scramCredentialRecord({ name, mechanism, iterations, salt: saltBytes, saltedPassword })
}

function iterationsOf(text: string | undefined, mechanismName: string): number {
  if (text === undefined) return SCRAM_ITERATIONS_MIN
  if (!/^\d{1,9}$/.test(text)) throw new StorageToolError(`The 'iterations' value is not a number: ${text}`)
  const javaName = mechanismName.replaceAll('-', '_')
  const iterations = Number(text)
  if (iterations < SCRAM_ITERATIONS_MIN) {
    throw new StorageToolError(
      `The 'iterations' value must be >= ${SCRAM_ITERATIONS_MIN} for add-scram using ${javaName}`,
    )
  }
  if (iterations > SCRAM_ITERATIONS_MAX) {
    throw new StorageToolError(
      `The 'iterations' value must be <= ${SCRAM_ITERATIONS_MAX} for add-scram using ${javaName}`,
    )
  }
  return iterations
}

/** Parses `[name=value,name="value"]`. A quoted value may contain commas. */
function valuesOf(text: string): Map<string, string> {
  if (!text.startsWith('[')) throw new StorageToolError('Expected configuration string to start with [')
  if (!text.endsWith(']')) throw new StorageToolError('Expected configuration string to end with ]')
  const values = new Map<string, string>()
  for (const [, name, quoted, bare] of text.slice(1, -1).matchAll(/([^=,]+)=(?:"([^"]*)"|([^,]*))/g)) {
    values.set(name!.trim(), quoted ?? bare ?? '')
  }
  return values
}
