import { existsSync } from 'node:fs'
import type { Encode, Encoders } from '@ottla/record-io'
import type { RegistryClient } from '@ottla/serdes'
import { InvalidJsonError, JsonRecords, JsonValueError, MessageTypeError } from '@ottla/serdes/schemas'
import { UsageError } from '../errors/report.ts'
import { Registration } from '../schema/register-schema.ts'
import { findNamedVersion, findVersion, type SchemaVersion } from '../schema/registered-schema.ts'
import { SchemaFiles } from '../schema/schema-file.ts'

/** The key and value schemas as the user gave them: a file, a subject with an optional version, or the schema text. */
export interface NamedSchemas {
  readonly keySchema?: string
  readonly valueSchema?: string
  /** Message types of Protobuf schemas. */
  readonly keyMessage?: string
  readonly valueMessage?: string
  readonly include?: readonly string[]
}

/**
 * Encodes JSON with a schema. Input that is not valid JSON is retried as a string, since keys are often typed without
 * quotes.
 */
function encode(json: string, write: Encode, part: 'key' | 'value'): Uint8Array {
  try {
    return write(json)
  } catch (error) {
    if (!(error instanceof JsonValueError)) throw error
    if (error.cause instanceof InvalidJsonError) {
      try {
        return write(JSON.stringify(json))
      } catch {
        // The retry as a string failed too. The original JSON error is reported, because it is more useful.
      }
    }
    throw new UsageError(`the ${part} does not fit its schema: ${error.message}`, { cause: error })
  }
}

/**
 * Creates the key and value encoders. A schema from a file is registered for the topic, as Confluent's console
 * producers do.
 */
export async function encodersFor(topic: string, registry: RegistryClient, named: NamedSchemas): Promise<Encoders> {
  const encoders: { key?: Encode; value?: Encode } = {}
  for (const part of ['key', 'value'] as const) {
    const schema = named[`${part}Schema`]
    if (schema === undefined) continue
    const found = await schemaNamed(schema, registry, {
      subject: `${topic}-${part}`,
      option: `--${part}-schema`,
      files: new SchemaFiles([], named.include),
    })
    const write = await new JsonRecords(registry).writer(found, named[`${part}Message`]).catch((error: unknown) => {
      throw error instanceof MessageTypeError
        ? new UsageError(`--${part}-message: ${error.message}`, { cause: error })
        : error
    })
    encoders[part] = (json) => encode(json, write, part)
  }
  return encoders
}

async function schemaNamed(
  named: string,
  registry: RegistryClient,
  { subject, option, files }: { readonly subject: string; readonly option: string; readonly files: SchemaFiles },
): Promise<SchemaVersion> {
  const isText = /^\s*["[{]/.test(named)
  if (isText || existsSync(named)) {
    const file = isText ? files.ofText(option, named) : files.read(named)
    const { version, isNew } = await new Registration(registry, {}).register(subject, file)
    if (isNew) process.stderr.write(`registered ${isText ? 'the schema' : named} as version ${version} of ${subject}\n`)
    return findVersion(registry, subject, version)
  }
  return findNamedVersion(registry, named, option)
}
