import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, parse } from 'node:path'
import type { RegistryClient } from '@ottla/serdes'
import { isSchemaType, TypeScriptTypes, type TypeSource } from '@ottla/serdes/schemas'
import { InputError } from '../errors/report.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { referencesOf } from './diff-schemas.ts'
import { findVersion, parseSubjectVersion, referencedBy, typeOf } from './registered-schema.ts'
import { isRegistryError, withRegistry } from './registry-access.ts'
import type { RegistryAccess } from './registry-option.ts'
import { inFile, SchemaFiles, schemaFilesIn } from './schema-file.ts'

interface TypesOptions extends RegistryAccess {
  readonly longs: 'number' | 'bigint'
  readonly logicalTypes?: boolean
  readonly include?: readonly string[]
  readonly out?: string
  readonly output: OutputFormat
}

const NOTE = '// Written by `ottla schema types` from the schemas: change those, and not this file.\n\n'

/** Runs `ottla schema types`, which generates one module for all the given subjects, files and directories. */
export async function printTypes(names: readonly string[], options: TypesOptions): Promise<void> {
  const files = new SchemaFiles([], options.include)
  const sources: { readonly place: string; readonly source: TypeSource }[] = []
  const subjects: string[] = []
  for (const name of names) {
    if (!existsSync(name)) subjects.push(name)
    for (const path of filesOf(name)) {
      const file = files.read(path)
      const { schemaType, text } = file
      const source = { schemaType, text, references: referencesOf(file), name: parse(path).name }
      sources.push({ place: path, source })
    }
  }
  if (subjects.length > 0) {
    await withRegistry(options, async (registry) => {
      for (const name of subjects) sources.push({ place: name, source: await sourceOfSubject(registry, name) })
    })
  }
  const types = new TypeScriptTypes({ longs: options.longs, logicalTypes: options.logicalTypes ?? false })
  for (const { place, source } of sources) inFile(place, () => types.add(source))
  const text = `${NOTE}${types}`
  if (options.out !== undefined) save(options.out, text)
  else if (options.output === 'table') process.stdout.write(text)
  printData({ schemas: sources.map(({ place }) => place), file: options.out ?? null, types: text }, options.output)
}

/** Returns the schema files at a path, or none if the name is a subject. */
function filesOf(name: string): readonly string[] {
  if (!existsSync(name)) return []
  return statSync(name).isDirectory() ? schemaFilesIn(name, { recursive: true }) : [name]
}

async function sourceOfSubject(registry: RegistryClient, place: string): Promise<TypeSource> {
  const { subject, version } = parseSubjectVersion(place)
  try {
    const found = await findVersion(registry, subject, version)
    const schemaType = typeOf(found)
    if (!isSchemaType(schemaType)) throw new InputError(`${place} is of type ${schemaType}, which ottla does not know`)
    const references = await referencedBy(registry, found.references ?? [])
    return { schemaType, text: found.schema, references, name: subject.replace(/^:[^:]*:/, '') }
  } catch (error) {
    if (!isRegistryError(error, 404, 40401, 40402)) throw error
    throw new InputError(`${place} is neither a file nor a schema of the registry`, { cause: error })
  }
}

function save(path: string, text: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
  } catch (error) {
    throw new InputError(`${path} cannot be written: ${(error as Error).message}`, { cause: error })
  }
  process.stderr.write(`wrote ${path}\n`)
}
