import { InvalidJsonError, isJsonObject, type Json, stringifyJson } from '@ottla/java-compat/json'
import { parseJson } from '../json.ts'
import {
  type Comparison,
  type CompatibilityPolicy,
  InvalidSchemaError,
  type ReferencedSchema,
  type Schema,
  type SchemaDifference,
  type SchemaFinding,
} from '../schema.ts'
import type { Retag } from '../schema-tags.ts'
import { decimalText } from './decimal.ts'
import { explain } from './difference.ts'
import { Documents } from './documents.ts'
import type { ResolvedNode } from './node.ts'
import { PairGraph } from './pair-graph.ts'
import { JsonSchemaParser } from './parser.ts'
import { retaggedJsonSchema } from './tags.ts'

/** The limit on findings: enough to fix a schema, without a response of megabytes. */
const FINDINGS_MAX = 100

/** A parsed JSON Schema of draft 4, 6, 7, 2019-09 or 2020-12. The default is draft 7. */
export class JsonSchema implements Schema {
  readonly text: string
  readonly #json: Json
  readonly #node: ResolvedNode

  static parse(text: string, references: readonly ReferencedSchema[] = []): JsonSchema {
    const documents = new Documents()
    for (const { name, text, isRemote } of references) {
      if (isRemote) documents.addRemote(name, () => read(text))
      else documents.add(name, read(text))
    }
    const { json, place } = documents.add('', read(text))
    return new JsonSchema(json, new JsonSchemaParser(documents).parse(json, place))
  }

  private constructor(json: Json, node: ResolvedNode) {
    this.#json = json
    this.#node = node
    this.text = stringifyJson(json, decimalText)
  }

  /** Returns the text with all object keys sorted. */
  normalizedText(): string {
    return stringifyJson(sorted(this.#json), decimalText)
  }

  /** Returns whether the schema is an object that declares this property. */
  hasField(name: string): boolean {
    return this.#node.kind === 'object' && this.#node.properties.has(name)
  }

  /** Returns the schema's text with its inline tags replaced. */
  retagged(retag: Retag): string {
    return stringifyJson(retaggedJsonSchema(this.#json, retag), decimalText)
  }

  /** Lists all changes since an older schema, whether or not they are compatible. */
  differencesFrom(older: JsonSchema, policy: CompatibilityPolicy = 'STRICT'): readonly SchemaDifference[] {
    const graph = new PairGraph(older.#node, this.#node, policy)
    return graph.differences().map((difference) => {
      const { kind, path } = difference
      return { kind, path: pointer(path), isCompatible: graph.isTolerated(difference) }
    })
  }

  /** Returns up to 100 reasons why data of the writer's schema may be invalid for this one. */
  findingsFor(writer: JsonSchema, { newer, policy }: Comparison): readonly SchemaFinding[] {
    const graph = new PairGraph(writer.#node, this.#node, policy)
    return graph
      .differences(true)
      .filter((difference) => !graph.isTolerated(difference))
      .slice(0, FINDINGS_MAX)
      .map((difference) => {
        const { kind, path, subject = '' } = difference
        return { kind, path: pointer(path), text: explain(difference, newer), subject }
      })
  }
}

function pointer(path: string): string {
  return `#${path === '' ? '/' : path}`
}

function read(text: string): Json {
  try {
    return parseJson(text)
  } catch (error) {
    if (error instanceof InvalidJsonError) throw new InvalidSchemaError(error.message, { cause: error })
    throw error
  }
}

function sorted(json: Json): Json {
  if (Array.isArray(json)) return (json as readonly Json[]).map(sorted)
  if (!isJsonObject(json)) return json
  const entries = [...json].map(([key, value]) => [key, sorted(value)] as const)
  return new Map(entries.sort(([one], [other]) => (one < other ? -1 : 1)))
}
