import { nearest } from '@ottla/client/parts'
import { messageOf } from '@ottla/platform'
import { InputError } from '@ottla/record-io'
import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, parseAllDocuments, visit } from 'yaml'
import { z } from 'zod'
import type { Place } from '../declaration.ts'

export type Path = readonly PropertyKey[]

/** Limits the expansion of aliases, which could otherwise fill the memory. */
const ALIAS_COUNT_MAX = 100_000
const PROBLEMS_SHOWN_MAX = 20

/** One YAML or JSON document, which knows the line of each value. */
export class SourceDocument {
  readonly file: string
  readonly #document: Document
  readonly #lines: LineCounter

  private constructor(file: string, document: Document, lines: LineCounter) {
    this.file = file
    this.#document = document
    this.#lines = lines
  }

  /** Parses the documents of a file, and omits the empty ones. */
  static parse(file: string, text: string): SourceDocument[] {
    const lineCounter = new LineCounter()
    // The library's check for duplicate keys takes quadratic time, so `resolve` has its own.
    const documents = parseAllDocuments(text, { lineCounter, merge: true, uniqueKeys: false, prettyErrors: false })
    for (const { errors, warnings } of documents) {
      const error = errors[0] ?? warnings[0]
      if (error === undefined) continue
      const { line } = lineCounter.linePos(error.pos[0])
      throw new InputError(`${file}:${line}: ${error.message}${hintFor(text.split('\n')[line - 1] ?? '')}`)
    }
    return documents
      .filter(({ contents }) => contents !== null && !(isScalar(contents) && contents.value === null))
      .map((document) => new SourceDocument(file, document, lineCounter))
  }

  /** Returns a value before its variables are replaced. */
  peek(path: Path): unknown {
    const node = this.#document.getIn(path, true)
    return isScalar(node) ? node.value : node
  }

  /** Returns one field of each resource of a section, before its variables are replaced. */
  listFields(section: string, field: string): unknown[] {
    const node = this.peek([section])
    return isMap(node) ? node.items.map(({ value }) => (isMap(value) ? value.get(field) : undefined)) : []
  }

  /** Returns the defaults of variables as they are written. */
  variables(): [string, string][] {
    const node = this.peek(['variables'])
    if (!isMap(node)) return []
    return node.items.flatMap(({ key, value }) => (isScalar(value) ? [[String(key), String(value.source)]] : []))
  }

  /**
   * Returns the plain data. Each string passes through `expand`, with the key that it belongs to. Numbers become the
   * strings that they were written as, so that neither 9223372036854775807 nor 007 changes. With `onDuplicate`, the last
   * of two equal keys wins, as in kubectl.
   */
  resolve(expand: (text: string, key: string | undefined) => string, onDuplicate?: (message: string) => void): unknown {
    const seen = new Map<unknown, Set<string>>()
    visit(this.#document, {
      Scalar: (role, node, ancestors) => {
        const at = () => this.#placeOf(node)
        if (typeof node.value === 'number' || (role === 'key' && typeof node.value !== 'symbol'))
          node.value = node.source ?? String(node.value)
        // Only a written null resets a setting. A forgotten value counts as absent.
        if (node.value === null && node.source === '') node.value = undefined
        if (typeof node.value !== 'string') return
        if (node.value.includes('${')) {
          // An item of a list has the list's key, with brackets.
          const keyAt = (index: number) => String((ancestors.at(index) as { key: unknown }).key)
          const key = role === 'value' ? keyAt(-1) : typeof role === 'number' ? `${keyAt(-2)}[]` : undefined
          node.value = attempt(at, () => expand(node.value as string, key))
        }
        if (role !== 'key') return
        const name = node.value as string
        const keys = seen.get(ancestors.at(-2)) ?? new Set()
        if (keys.has(name)) {
          const message = `${at()}: the key ${name} appears twice`
          if (onDuplicate === undefined) throw new InputError(message)
          onDuplicate(`${message}; the last value is used`)
        }
        if (name === '__proto__') throw new InputError(`${at()}: the name __proto__ is not supported`)
        seen.set(ancestors.at(-2), keys.add(name))
      },
      Pair: (_role, { key }) => (isScalar(key) ? undefined : this.#rejectKey(key)),
    })
    return attempt(this.at([]), () => this.#document.toJS({ maxAliasCount: ALIAS_COUNT_MAX }))
  }

  /** Returns the place of a value, or of its nearest parent if it is absent. */
  at(path: Path): Place {
    return () => {
      let node: unknown = this.#document.contents
      let found = node
      for (const part of path) {
        const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && key.value === part) : undefined
        node = isSeq(node) ? node.items[part as number] : pair?.value
        found = pair?.key ?? node ?? found
      }
      return this.#placeOf(found)
    }
  }

  /** Validates the value at a path, and throws one error for all its problems. */
  check<T>(format: z.ZodType<T>, value: unknown, base: Path = []): T {
    const result = format.safeParse(value, { reportInput: true })
    if (result.success) return result.data
    const lines = result.error.issues.slice(0, PROBLEMS_SHOWN_MAX).flatMap((issue) => {
      const path = [...base, ...issue.path]
      if (issue.code === 'unrecognized_keys') {
        const known = keysAt(format, issue.path)
        return issue.keys.map((key) => `${this.at([...path, key])()}: unknown key ${key}; ${suggest(key, known)}`)
      }
      const problem = issue.input === undefined ? 'a value is required' : issue.message.replace(/^Invalid \w+: /, '')
      return `${this.at(path)()}: ${path.join('.') || 'the document'}: ${problem}`
    })
    throw new InputError(lines.join('\n'))
  }

  #rejectKey(key: unknown): never {
    throw new InputError(`${this.#placeOf(key)}: a key must be a name; if this is a Helm template, render it first`)
  }

  #placeOf(node: unknown): string {
    return `${this.file}:${this.#lines.linePos(isNode(node) ? (node.range?.[0] ?? 0) : 0).line}`
  }
}

/** Runs `work`, and adds a place to its error. */
export function attempt<T>(at: Place, work: () => T): T {
  try {
    return work()
  } catch (cause) {
    throw new InputError(`${at()}: ${messageOf(cause)}`, { cause })
  }
}

function hintFor(line: string): string {
  if (line.includes('{{')) return '; if this is a Helm template, render it first'
  return /[[{].*\$\{/.test(line) ? '; inside { } or [ ], put quotes around a value with a variable' : ''
}

function suggest(key: string, known: readonly string[]): string {
  const near = nearest(key, known)
  return near === undefined ? `use ${known.join(', ')}` : `did you mean ${near}?`
}

function keysAt(format: unknown, path: Path): string[] {
  if (format instanceof z.ZodOptional || format instanceof z.ZodNullable) return keysAt(format.unwrap(), path)
  if (format instanceof z.ZodArray) return keysAt(format.element, path.slice(1))
  if (format instanceof z.ZodRecord) return keysAt(format.valueType, path.slice(1))
  if (!(format instanceof z.ZodObject)) return []
  return path.length === 0 ? Object.keys(format.shape) : keysAt(format.shape[path[0] as string], path.slice(1))
}
