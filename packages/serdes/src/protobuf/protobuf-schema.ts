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

/** The limit on findings: enough to fix a schema, without a response of megabytes. */
const FINDINGS_MAX = 100

/** A parsed Protobuf schema: proto2, proto3 or an edition, given as text or as a Base64 descriptor. */
export class ProtobufSchema implements Schema {
  readonly text: string
  readonly #files: Files
  readonly #linked: LinkedFile

  static parse(text: string, references: readonly ReferencedSchema[] = []): ProtobufSchema {
    const files = new Files()
    for (const reference of references) files.add(reference.name, reference.text)
    // `default` is the file name that Confluent's registry gives to descriptors.
    return new ProtobufSchema(files, files.add('default', text))
  }

  private constructor(files: Files, linked: LinkedFile) {
    this.#files = files
    this.#linked = linked
    this.text = canonicalText(linked.file)
  }

  /** Returns the text with sorted fields and options, and fully qualified type names. */
  normalizedText(): string {
    return canonicalText(normalized(this.#linked))
  }

  /** Returns whether the first message, which is the default type of records, has this field. */
  hasField(name: string): boolean {
    const [message] = this.#linked.file.messages
    return [message, ...(message?.oneofs ?? [])].some((owner) => owner?.fields.some((field) => field.name === name))
  }

  /** Throws unless the schema has a valid descriptor, which clients without a .proto parser need. */
  check(): void {
    this.#files.serialize(this.#linked)
  }

  /** Returns the Protobuf-ES descriptor with which the file's messages are read and written. */
  descriptor(): DescFile {
    return this.#files.describe(this.#linked)
  }

  /**
   * Returns the schema in another format. `serialized` is a Base64 descriptor, for clients without a parser.
   * `ignore_extensions` omits extensions and the options that they define.
   */
  formatted(format: string): string | undefined {
    if (format === 'serialized') return this.#files.serialize(this.#linked)
    return format === 'ignore_extensions' ? canonicalText(withoutExtensions(this.#linked.file)) : undefined
  }

  /** Returns the schema's text with its inline tags replaced. */
  retagged(retag: Retag): string {
    return canonicalText(retaggedFile(this.#linked.file, retag))
  }

  /** Lists all changes since an older schema, whether or not they are compatible. */
  differencesFrom(older: ProtobufSchema): readonly SchemaDifference[] {
    return compareFiles(older.#linked, this.#linked).map(({ kind, path, isCompatible }) => ({
      kind,
      path,
      isCompatible,
    }))
  }

  /** Returns up to 100 reasons why data of the writer's schema cannot be read with this one. */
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
