import { stringifyJson } from '@ottla/java-compat/json'
import { parseJson } from '../json.ts'
import type { Comparison, ReferencedSchema, Schema, SchemaFinding } from '../schema.ts'
import type { Retag } from '../schema-tags.ts'
import { canonicalText } from './canonical-text.ts'
import { findIncompatibilities } from './compatibility.ts'
import { checkDefaults } from './defaults.ts'
import { normalized } from './normalized.ts'
import { AvroParser } from './parser.ts'
import { retaggedAvro } from './tags.ts'
import type { AvroType, NamedType } from './type.ts'

export class AvroSchema implements Schema {
  readonly text: string
  readonly #type: AvroType
  /** The named types that the schema's references define. */
  readonly #known: ReadonlySet<NamedType>

  static parse(text: string, references: readonly ReferencedSchema[] = []): AvroSchema {
    const parser = new AvroParser(references)
    const known = parser.names
    const type = parser.parse(text)
    return new AvroSchema(type, known)
  }

  private constructor(type: AvroType, known: ReadonlySet<NamedType>) {
    this.#type = type
    this.#known = known
    this.text = canonicalText(type, known)
  }

  normalizedText(): string {
    return canonicalText(normalized(this.#type, this.#known), this.#known)
  }

  hasField(name: string): boolean {
    return this.#type.kind === 'record' && this.#type.fields.some((field) => field.name === name)
  }

  checkStrictly(): void {
    checkDefaults(this.#type)
  }

  /** Returns the schema in another format. `resolved` inlines all types, including those of the references. */
  formatted(format: string): string | undefined {
    return format === 'resolved' ? canonicalText(this.#type) : undefined
  }

  retagged(retag: Retag): string {
    return stringifyJson(retaggedAvro(parseJson(this.text), retag))
  }

  findingsFor(writer: AvroSchema, { newer }: Comparison): readonly SchemaFinding[] {
    return findIncompatibilities(this.#type, writer.#type, newer)
  }
}
