import { existsSync } from 'node:fs'
import type { RegistryClient } from '@ottla/serdes'
import { type ReferencedSchema, type Schema, schemaTypes } from '@ottla/serdes/schemas'
import { createTwoFilesPatch } from 'diff'
import { InputError } from '../errors/report.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { breakages, breakagesText } from './breakages.ts'
import { findVersion, parseRegistered, parseSubjectVersion, typeOf } from './registered-schema.ts'
import { isRegistryError, withRegistry } from './registry-access.ts'
import type { RegistryAccess } from './registry-option.ts'
import { inFile, type SchemaFile, SchemaFiles } from './schema-file.ts'
import { readableSchema } from './schema-text.ts'

export interface DiffOptions extends RegistryAccess {
  readonly include?: readonly string[]
  readonly output: OutputFormat
}

interface Side {
  readonly name: string
  readonly version: number
  readonly schemaType: string
  /** The schema, formatted for reading. */
  readonly text: string
  readonly parsed: Schema
}

/** Runs `ottla schema diff`, which prints the differences between two schemas and their incompatibilities. */
export async function diffSchemas(older: string, newer: string, options: DiffOptions): Promise<void> {
  const files = new SchemaFiles([], options.include)
  const isFile = (name: string) => existsSync(name)
  const sides = (registry?: RegistryClient) =>
    Promise.all(
      [older, newer].map((name) => (isFile(name) ? sideOfFile(files.read(name)) : sideOfSubject(registry!, name))),
    )
  // Comparing two files needs no registry.
  const both = await ([older, newer].every(isFile) ? sides() : withRegistry(options, sides))
  const [before, after] = both as [Side, Side]
  if (before.schemaType !== after.schemaType) {
    throw new InputError(
      `${before.name} is of type ${before.schemaType}, but ${after.name} is of type ${after.schemaType}`,
    )
  }
  const isEqual = before.text === after.text
  const patch = isEqual
    ? ''
    : createTwoFilesPatch(before.name, after.name, before.text, after.text, '', '').replace(/^=+\n/, '')
  const broken = isEqual
    ? []
    : breakages({ version: before.version, older: before.parsed, newer: after.parsed, policy: 'STRICT' })
  if (options.output !== 'table') {
    const found = broken.map(({ breaks, path, text, kind }) => ({ breaks, path, text, kind }))
    printData({ older, newer, isEqual, patch, breaks: found }, options.output)
    return
  }
  process.stdout.write(patch)
  const summary = isEqual
    ? `${older} and ${newer} are the same schema\n`
    : broken.length === 0
      ? '\nconsumers with either schema can read the records of both\n'
      : `\n${breakagesText(broken, () => before.name)}`
  process.stdout.write(summary)
}

function sideOfFile(file: SchemaFile): Side {
  const { path, schemaType, text } = file
  const parsed = inFile(path, () => schemaTypes[schemaType](text, referencesOf(file)))
  return { name: path, version: 0, schemaType, text: readableSchema(parsed.text, schemaType), parsed }
}

/** Returns all schemas that a file references through neighbouring files, in dependency order. */
export function referencesOf({ references, missing, path }: SchemaFile): readonly ReferencedSchema[] {
  if (missing.length > 0) {
    throw new InputError(
      `${path} refers to ${missing.join(', ')}, which no neighbouring file defines; --include DIRECTORY looks there too`,
    )
  }
  const all = references.flatMap(({ name, file }) => [
    ...referencesOf(file),
    { name, subject: name, version: 0, text: file.text },
  ])
  return [...new Map(all.map((one) => [one.name, one])).values()]
}

async function sideOfSubject(registry: RegistryClient, name: string): Promise<Side> {
  const { subject, version: wanted } = parseSubjectVersion(name)
  try {
    const found = await findVersion(registry, subject, wanted)
    const parsed = await parseRegistered(registry, found)
    const [schemaType, { version }] = [typeOf(found), found]
    return { name: `${subject}:${version}`, version, schemaType, text: readableSchema(parsed.text, schemaType), parsed }
  } catch (error) {
    if (!isRegistryError(error, 404, 40401, 40402)) throw error
    throw new InputError(`${name} is neither a file nor a schema of the registry`, { cause: error })
  }
}
