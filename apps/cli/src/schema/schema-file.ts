import { existsSync, readdirSync } from 'node:fs'
import { dirname, extname, join, relative, resolve } from 'node:path'
import { readUnicodeFile, TextFileError } from '@ottla/app-kit/text-file'
import {
  avroNamesIn,
  InvalidJsonError,
  InvalidSchemaError,
  outsideNames,
  type SchemaTypeName,
} from '@ottla/serdes/schemas'
import { InputError } from '../errors/report.ts'
import { IncludePaths, isFile, listFiles } from './include-paths.ts'

/** A schema file, with the neighbouring files that it references. */
export interface SchemaFile {
  /** The path as the user gave it, or relative to the working directory. */
  readonly path: string
  readonly schemaType: SchemaTypeName
  readonly text: string
  readonly references: readonly FileReference[]
  /** Referenced names that no file defines, which must therefore be in the registry. */
  readonly missing: readonly string[]
}

export interface FileReference {
  /** The name by which the schema references the other file. */
  readonly name: string
  readonly file: SchemaFile
}

const extensions: Readonly<Record<string, SchemaTypeName>> = { '.avsc': 'AVRO', '.proto': 'PROTOBUF' }
const ofAvro = ['.avsc', '.json']

/** Reads schema files and resolves their references. Each file is read once. */
export class SchemaFiles {
  readonly #files = new Map<string, SchemaFile>()
  /** Files whose references are being resolved, for detecting cycles. */
  readonly #resolving = new Set<string>()
  readonly #elsewhere: ReadonlySet<string>
  readonly #includes: IncludePaths

  /**
   * `elsewhere` lists the reference names that the schema registry resolves. These names are not looked up in local
   * files. `includes` are further directories in which references are looked up.
   */
  constructor(elsewhere: Iterable<string> = [], includes: readonly string[] = []) {
    this.#includes = new IncludePaths(includes)
    this.#elsewhere = new Set(elsewhere)
  }

  /** Wraps a schema given on the command line; `name` labels it in errors. It can reference only registered schemas. */
  ofText(name: string, text: string): SchemaFile {
    const schemaType = typeOfText(text)
    return { path: name, schemaType, text, references: [], missing: inFile(name, () => outsideNames(schemaType, text)) }
  }

  read(path: string, schemaType?: SchemaTypeName): SchemaFile {
    const place = resolve(path)
    const known = this.#files.get(place)
    if (known !== undefined) return known
    if (this.#resolving.has(place)) {
      throw new InputError(`${path} refers to itself through other files: a registry needs such schemas in one file`)
    }
    this.#resolving.add(place)
    const text = readSchemaText(path)
    const type = schemaType ?? extensions[extname(path).toLowerCase()] ?? typeOfText(text)
    const names = inFile(path, () => outsideNames(type, text))
    const found = new Map<string, FileReference>()
    const missing: string[] = []
    for (const name of names) {
      const from = { path, schemaType: type, text }
      const beside = this.#elsewhere.has(name) ? undefined : findReferencedFile(name, from, this.#includes)
      if (beside === undefined) missing.push(name)
      // One file may define several of the types that an Avro schema references.
      else if (!found.has(beside)) found.set(beside, this.#reference(name, this.read(beside, type)))
    }
    const file = { path, schemaType: type, text, references: [...found.values()], missing }
    this.#resolving.delete(place)
    this.#files.set(place, file)
    return file
  }

  #reference(name: string, file: SchemaFile): FileReference {
    return { name: file.schemaType === 'AVRO' ? (avroNamesIn(file.text)[0] ?? name) : name, file }
  }
}

/** Reads a schema file in UTF-8 or UTF-16, and normalizes line endings to LF as in the registry. */
function readSchemaText(path: string): string {
  try {
    const text = readUnicodeFile(path)
    if (text.trim() === '') throw new InputError(`${path} is empty`)
    return text
  } catch (error) {
    if (error instanceof TextFileError) throw new InputError(error.message, { cause: error })
    throw error
  }
}

/**
 * Detects the schema type from the content: Protobuf does not start like JSON, and JSON Schema defines no named
 * `record`, `enum` or `fixed`.
 */
function typeOfText(text: string): SchemaTypeName {
  if (!/^(?:\s|\/\/.*|\/\*[\s\S]*?\*\/)*(?:["[{]|$)/.test(text)) return 'PROTOBUF'
  try {
    return /^\s*["[]/.test(text) || avroNamesIn(text).length > 0 ? 'AVRO' : 'JSON'
  } catch (error) {
    // `read` reports the syntax error.
    if (error instanceof InvalidJsonError) return 'JSON'
    throw error
  }
}

const keywords = '$ref oneOf anyOf allOf enum const properties items definitions $defs'.split(' ')
const jsonTypes = ['null', 'boolean', 'number', 'integer', 'string', 'object', 'array']

/** Lists a directory's schema files by extension. A .json file is included only if its content looks like a schema. */
export function schemaFilesIn(folder: string, { recursive }: { readonly recursive: boolean }): readonly string[] {
  const found = listFiles(folder, recursive).filter((path) => {
    const extension = extname(path).toLowerCase()
    return extension in extensions || (extension === '.json' && looksLikeSchema(path))
  })
  if (found.length > 0) return found
  throw new InputError(`${folder} has no schema: no .avsc or .proto, and no .json with a schema in it`)
}

/**
 * Whether a .json file is a schema rather than, say, a configuration file. Invalid JSON counts as a schema, so that its
 * error is reported.
 */
function looksLikeSchema(path: string): boolean {
  const text = readSchemaText(path)
  if (typeOfText(text) === 'AVRO') return true
  try {
    const json = Object(JSON.parse(text)) as Readonly<Record<string, unknown>>
    const isOfDraft = typeof json.$schema === 'string' && json.$schema.includes('json-schema.org')
    return (
      isOfDraft ||
      [json.type].flat().some((type) => jsonTypes.includes(type as string)) ||
      keywords.some((one) => one in json)
    )
  } catch {
    return true
  }
}

/** Finds the file that defines a referenced name, by the schema language's rules, in the same directory, or in an include path. */
function findReferencedFile(
  name: string,
  from: Pick<SchemaFile, 'path' | 'schemaType' | 'text'>,
  includes: IncludePaths,
): string | undefined {
  const folder = dirname(from.path)
  if (from.schemaType === 'PROTOBUF') return includes.findPath(name) ?? inFoldersAbove(folder, name)
  if (from.schemaType === 'JSON') {
    const address = addressOf(name, from.text)
    // `file://common.json` is not a valid URL of a file, but some teams use it for a relative path.
    const local = name.replace(/^file:(?:\/\/)?(?!\/)/, '')
    const file = join(folder, decoded(relativeTo(from.text, address) ?? local))
    if (isFile(file)) return file
    const path = decoded(local === name && URL.canParse(address) ? new URL(address).pathname : local)
    return (
      othersIn(folder, from.path, ['.json']).find((other) => idOf(other) === address) ??
      includes.findDefinition(address, from.path, idsOf) ??
      includes.findPath(path) ??
      includes.findPath(`${path}.json`)
    )
  }
  const others = othersIn(folder, from.path, ofAvro)
  const own = others.filter((other) => avroNamesOf(other)[0] === name)
  if (own.length > 1) {
    throw new InputError(`${from.path}: ${name} is defined in ${own.join(' and in ')}; remove one of them`)
  }
  const inner = () => others.find((other) => avroNamesOf(other).includes(name))
  const included = () =>
    includes.findDefinition(name, from.path, ownAvroNameOf) ?? includes.findDefinition(name, from.path, avroNamesOf)
  return own[0] ?? inner() ?? included() ?? inFoldersAbove(folder, `${name.replaceAll('.', '/')}.avsc`)
}

/**
 * Resolves a path against each ancestor directory, since the root of imports and namespaces is not declared anywhere.
 */
function inFoldersAbove(folder: string, path: string): string | undefined {
  for (let above = resolve(folder); ; above = dirname(above)) {
    const file = join(above, path)
    if (existsSync(file)) return relative('', file)
    if (above === dirname(above)) return undefined
  }
}

function othersIn(folder: string, path: string, endings: readonly string[]): readonly string[] {
  const names = readdirSync(folder === '' ? '.' : folder).sort()
  const files = names.filter((name) => endings.includes(extname(name).toLowerCase()))
  return files.map((name) => join(folder, name)).filter((file) => resolve(file) !== resolve(path))
}

function avroNamesOf(path: string): readonly string[] {
  try {
    return avroNamesIn(readSchemaText(path))
  } catch {
    // An unreadable file in the directory cannot provide a reference, so it is skipped.
    return []
  }
}

function ownAvroNameOf(path: string): readonly string[] {
  return avroNamesOf(path).slice(0, 1)
}

function idsOf(path: string): readonly string[] {
  return [idOf(path) ?? []].flat()
}

function decoded(path: string): string {
  try {
    return decodeURIComponent(path)
  } catch {
    return path
  }
}

/** Resolves a `$ref` to a URL, relative to the id of the schema that contains it. */
function addressOf(name: string, text: string): string {
  const id = idOfText(text)
  return id !== undefined && URL.canParse(name, id) ? new URL(name, id).href : name
}

/**
 * Returns a URL's path relative to the schema's id, for use as a file path. This assumes that the schema files are laid
 * out like their URLs.
 */
function relativeTo(text: string, address: string): string | undefined {
  const id = idOfText(text)
  const base = id === undefined ? undefined : URL.canParse('.', id) ? new URL('.', id).href : undefined
  return base !== undefined && address.startsWith(base) ? address.slice(base.length) : undefined
}

function idOf(path: string): string | undefined {
  try {
    return idOfText(readSchemaText(path))
  } catch {
    return undefined
  }
}

function idOfText(text: string): string | undefined {
  try {
    const { $id, id } = Object(JSON.parse(text)) as { $id?: unknown; id?: unknown }
    return [$id, id].find((one) => typeof one === 'string')?.replace(/#$/, '')
  } catch {
    return undefined
  }
}

/** Runs `work`, and adds the file's path to errors about an invalid schema. */
export function inFile<T>(path: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (!(error instanceof InvalidSchemaError) && !(error instanceof InvalidJsonError)) throw error
    throw new InputError(`${path}: ${error.message}`, { cause: error })
  }
}
