import type { DescFile } from '@bufbuild/protobuf'
import type { Comparison, ReferencedSchema, Schema, SchemaDifference, SchemaFinding } from '../schema.ts'
import type { Retag } from '../schema-tags.ts'
import { canonicalText } from './canonical-text.ts'
import { compareFiles } from './comparison.ts'
import { explain } from './difference.ts'
import { Files } from './files.ts'
import type { LinkedFile } from './linked-file.ts'
import { normalized } from './normalized.ts'
import { retaggedFile } from './tags.ts'
import { withoutExtensions } from './without-extensions.ts'

/** Enough to mend a schema by; more would make an answer of megabytes. */
const FINDINGS_MAX = 100

/** A file of Protobuf: proto2, proto3 or an edition, as text or as a descriptor in base64. */
export class ProtobufSchema implements Schema {
  readonly text: string
  readonly #files: Files
  readonly #linked: LinkedFile

  static parse(text: string, references: readonly ReferencedSchema[] = []): ProtobufSchema {
    const files = new Files()
    for (const reference of references) files.add(reference.name, reference.text)
    // Descriptors have a name, and this is the one that Confluent's registry gives them.
    return new ProtobufSchema(files, files.add('default', text))
  }

  private constructor(files: Files, linked: LinkedFile) {
    this.#files = files
    this.#linked = linked
    this.text = canonicalText(linked.file)
  }

  normalizedText(): string {
    return canonicalText(normalized(this.#linked))
  }

  /** The first message is the one that data have where they do not say. */
  hasField(name: string): boolean {
    const [message] = this.#linked.file.messages
    return [message, ...(message?.oneofs ?? [])].some((owner) => owner?.fields.some((field) => field.name === name))
  }

  /** Clients that have no parser take the descriptor, so there has to be one. */
  check(): void {
    this.#files.serialize(this.#linked)
  }

  /** What reads and writes the messages of this file. */
  descriptor(): DescFile {
    return this.#files.describe(this.#linked)
  }

  /**
   * `serialized` is a descriptor in base64, which clients read that have no parser; `ignore_extensions` leaves out extensions and
   * what they define.
   */
  formatted(format: string): string | undefined {
    if (format === 'serialized') return this.#files.serialize(this.#linked)
    return format === 'ignore_extensions' ? canonicalText(withoutExtensions(this.#linked.file)) : undefined
  }

  retagged(retag: Retag): string {
    return canonicalText(retaggedFile(this.#linked.file, retag))
  }

  /** All that has changed since an older schema, whether or not its data can still be read. */
  differencesFrom(older: ProtobufSchema): readonly SchemaDifference[] {
    return compareFiles(older.#linked, this.#linked).map(({ kind, path, isCompatible }) => ({
      kind,
      path,
      isCompatible,
    }))
  }

  findingsFor(writer: ProtobufSchema, { newer }: Comparison): readonly SchemaFinding[] {
    return compareFiles(writer.#linked, this.#linked)
      .filter(({ isCompatible }) => !isCompatible)
      .slice(0, FINDINGS_MAX)
      .map((difference) => {
        const { kind, path, subject } = difference
        return { kind, path, subject, text: explain(difference, newer) }
      })
  }
}
